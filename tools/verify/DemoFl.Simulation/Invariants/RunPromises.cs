namespace DemoFl.Simulation;

/// <summary>
/// Promise P11, over a whole run. A sum counts as revealed once any leader begins to release it, whatever becomes of its round.
/// </summary>
internal sealed class RunPromises(Federation federation, PartyPlan plan)
{
    private readonly RunView _updates = new();
    private readonly RunView _evaluations = new();
    private readonly Dictionary<NodeId, RoundOrder> _firstAnswered = [];
    private readonly HashSet<NodeId> _told = [];
    private RoundOrder? _rejected;

    private int KMin => federation.Scenario.Rules.KMin;

    public void OnReleased(NodeEffect.ReleaseSum release)
    {
        bool isEvaluation = release.Spec is RoundSpec { Purpose: RoundPurpose.Evaluation };
        (isEvaluation ? _evaluations : _updates).Add([.. release.Parties.Select(term => term.Party)]);
        _rejected = release.Spec.Round == plan.RejectedRound && !isEvaluation ? release.Spec : null;
    }

    /// <summary>Holds against an evil server, too.</summary>
    public void OnSubmitted(NodeHost party, RoundOrder round)
    {
        if (!party.FixesParties)
        {
            return;
        }

        _firstAnswered.TryAdd(party.Resident.Id, round);
        Promise.Require(round.KMin >= round.Participants.Length, $"P11: {party.Resident.Name} answers a round that allows dropouts");
        Promise.Require(
            _firstAnswered[party.Resident.Id].Participants.SequenceEqual(round.Participants),
            $"P11: {party.Resident.Name} answers for a second set of parties in round {round.Round}"
        );
    }

    public void AfterStep(CoordinatorInput input)
    {
        if (input is CoordinatorInput.NodeArrived arrived)
        {
            _told.Remove(arrived.Node);
        }
    }

    public void On(CoordinatorEffect effect)
    {
        if (effect is CoordinatorEffect.Send { Message: ServerMessage.PartyExposed } notice)
        {
            _told.Add(notice.To);
        }

        if (effect is CoordinatorEffect.AcceptVectors next && plan.IsFaultless && _rejected is { } earlier)
        {
            federation.Tally.Count("repeats after a release");
            Promise.Require(
                next.Spec.Participants.SequenceEqual(earlier.Participants),
                $"P11: the repeat of the released round {earlier.Round} has other parties"
            );
        }
    }

    public void AtEnd()
    {
        bool hasGroups = plan.IsFaultless && federation.Scenario.Nodes >= 2 * KMin;
        bool hidesAll = plan.Policy == PartyLossPolicy.Wait || hasGroups;
        federation.Tally.Count(hasGroups ? "whole runs judged without a fault" : $"whole runs judged under {plan.Policy}");
        Check(_updates, hidesAll);
        Check(_evaluations, hidesAll);
    }

    private void Check(RunView view, bool hidesAll)
    {
        foreach (var party in view.Candidates(KMin))
        {
            string name = federation.Population.NameOf(party);
            if (!hidesAll && IsAnalystTold(name) && IsOwnerTold(party))
            {
                federation.Tally.Count("exposed parties reported");
                continue;
            }

            string untold = hidesAll ? "" : ", and the analyst or its owner is not told";
            Promise.Require(!view.Isolates(party, KMin), $"P11: the run's sums isolate {name} among fewer than {KMin} parties{untold}");
        }
    }

    private bool IsAnalystTold(string name)
    {
        var warnings = federation.Server.Reports.OfType<CoordinatorEvent.Warning>().Select(warning => warning.Diagnostic);
        return warnings.Any(w => (w.Code == "party-exposed" && w.Subject == name) || w.Code == "sampling-exposes");
    }

    /// <summary>A node that is connected at the end has been told on that connection.</summary>
    private bool IsOwnerTold(NodeId party) => _told.Contains(party) || !IsConnected(party);

    private bool IsConnected(NodeId party) => federation.Server.Streams.Any(stream => stream.Node.Resident.Id == party);
}
