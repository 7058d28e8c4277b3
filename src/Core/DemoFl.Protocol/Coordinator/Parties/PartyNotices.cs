using DemoFl.Diagnostics;

namespace DemoFl.Protocol;

/// <summary>Tells the analyst and the owners of the consequences of a <see cref="PartyRecord"/>.</summary>
internal sealed class PartyNotices(CoordinatorRules rules, Membership members)
{
    private readonly HashSet<(string Code, string Subject)> _reported = [];
    private readonly HashSet<NodeId> _told = [];
    private HashSet<NodeId> _recorded = [];
    private HashSet<NodeId> _exposed = [];
    private bool _hasReviewed;

    /// <summary>Reports all that this coordinator has not reported yet.</summary>
    public void Review(PartyRecord record, List<CoordinatorEffect> effects)
    {
        RecordedParty[] exposed = [.. record.Exposed(rules.KMin)];
        _hasReviewed = true;
        _recorded = [.. record.Parties.Select(party => party.Node)];
        _exposed = [.. exposed.Select(party => party.Node)];
        foreach (var party in exposed)
        {
            string text =
                $"the parties changed between two sums, so their difference can reveal the update or totals of {party.Name}. "
                + "To prevent that, leave on-party-lost out, or set an epsilon";
            Warn(TrainingCodes.PartyExposed.Of(party.Name, text), effects);
            TellOwner(party.Node, record, effects);
        }

        foreach (string site in record.TooSmall)
        {
            Warn(SiteSettlement.WarningOf(site, SiteSettlement.TooSmallReason), effects);
        }

        foreach (string site in record.Away)
        {
            Warn(SiteSettlement.WarningOf(site, SiteSettlement.AwayReason), effects);
        }

        if (record.IsSampledIndividually)
        {
            string text =
                "parties are sampled individually, so the sums of several rounds can reveal each party's update. "
                + $"Sampling in groups needs {2 * rules.KMin} parties and no sampling weights; otherwise leave fraction at 1";
            Warn(TrainingCodes.SamplingExposes.Of(text), effects);
        }

        if (record.HasGroups && record.Parties.Count < 2 * rules.KMin && rules.Fraction < 1)
        {
            string text =
                $"every round takes all {record.Parties.Count} parties in spite of fraction, because samples of them would reveal each "
                + $"party's update. Sampling in groups needs {2 * rules.KMin} parties; otherwise leave fraction at 1";
            Warn(TrainingCodes.SamplingExposes.Of(text), effects);
        }

        foreach (var member in members.Everyone)
        {
            Notify(member, record, effects);
        }
    }

    /// <summary>Repeats the notices that a broken connection or an earlier coordinator may not have delivered.</summary>
    public void OnArrived(Member member, PartyRecord record, List<CoordinatorEffect> effects)
    {
        _told.Remove(member.Node);
        if (!_hasReviewed)
        {
            Review(record, effects);
        }

        Notify(member, record, effects);
    }

    /// <summary>Passes on a party's warning, and tells neither which parties have sent it nor how many.</summary>
    public void OfSeenRows(List<CoordinatorEffect> effects) => Warn(SeenRows(), effects);

    /// <summary>The warning that a party's held-out rows may have trained the model.</summary>
    public static Diagnostic SeenRows()
    {
        const string Text =
            "at least one site does not evaluate the model, which may have been trained on the rows or persons that it now holds out. "
            + "The cause is a changed table, filter or target, or repeated persons without a schema. "
            + "For metrics of all sites, train a new model with a schema and without start";
        return TrainingCodes.EvaluationWithheld.Of("seen rows", Text);
    }

    private void Notify(Member member, PartyRecord record, List<CoordinatorEffect> effects)
    {
        if (!member.HasData)
        {
            return;
        }

        bool isReported = record.TooSmall.Contains(member.Name) || record.Away.Contains(member.Name);
        if (record.IsFixed && !_recorded.Contains(member.Node) && !isReported)
        {
            string text =
                member.IsSgdOnly && rules.Options is { IsLbfgs: true }
                    ? $"{member.Name} is left out, because its custom trainer cannot take part in an exact fit. "
                        + "To include it, start a new job with on-party-lost: continue, which then trains by SGD"
                    : $"{member.Name} is left out, because the job's roll call has fixed the parties without it";
            text += record.HasGroups ? $". It takes part once {rules.KMin} newcomers can form a group" : "";
            Warn(TrainingCodes.PartyLeftOut.Of(member.Name, text), effects);
        }

        if (record.IsSampledIndividually || _exposed.Contains(member.Node))
        {
            TellOwner(member.Node, record, effects);
        }
    }

    /// <summary>Also addresses a node that is away, because a host may reach it after the run.</summary>
    private void TellOwner(NodeId party, PartyRecord record, List<CoordinatorEffect> effects)
    {
        if (_told.Add(party))
        {
            effects.Add(new CoordinatorEffect.Send(party, new ServerMessage.PartyExposed(record.IsSampledIndividually)));
        }
    }

    private void Warn(Diagnostic warning, List<CoordinatorEffect> effects)
    {
        if (_reported.Add(warning.Key))
        {
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.Warning(warning)));
        }
    }
}
