namespace DemoFl.Simulation;

/// <summary>
/// Promise P11 for a run whose sites may settle: it has one set of at least k parties, over all restarts, which lacks only sites that are
/// too small or were reported as away, and names them. It also stands in for the host that reports those.
/// </summary>
internal sealed class SettlePromises(Federation federation, SettlePlan plan)
{
    private readonly HashSet<string> _joined = [];
    private readonly HashSet<string> _reportedAway = [];
    private PartyRecord? _settled;
    private PartyRecord? _journaled;

    private CoordinatorRules Rules => federation.Scenario.Rules;

    /// <summary>Reports the sites that have not joined or are gone for good, until the run ends.</summary>
    public void ReportAway() => federation.Events.After(Rules.SettleAfter!.Value, () =>
        {
            var server = federation.Server;
            var gone = federation.Population.Residents.Where(party => party.LeftForGood).Select(party => party.Name);
            var away = new ValueList<string>(Rules.Sites.Except(_joined).Union(gone));
            _reportedAway.UnionWith(away);
            server.After(TimeSpan.Zero, () => server.Step(new CoordinatorInput.SitesAway(away)));
            ReportAway();
        });

    public void AfterStep(CoordinatorInput input)
    {
        if (input is CoordinatorInput.NodeArrived arrived)
        {
            _joined.Add(arrived.Name);
        }
    }

    /// <summary>A write that was not synced may be lost, or may have made it all the same.</summary>
    public void OnStart(CoordinatorProgress progress) => _settled ??= progress.Parties;

    public void OnDurable(DiskRecord record) => _settled ??= record.Kind == DiskRecordKind.PartiesRecorded ? _journaled : null;

    public void On(CoordinatorEffect effect)
    {
        switch (effect)
        {
            case CoordinatorEffect.Journal { Entry: JournalEntry.PartiesRecorded { Record: var record } }:
                Promise.Require(_settled is null, "P11: the sites settle a second time");
                Check(record);
                _journaled = record;
                break;
            case CoordinatorEffect.AcceptVectors { Spec: var round } when _settled is not null:
                Promise.Require(IsSettledSet(round), $"P11: round {round.Round} has other parties than those that have settled");
                break;
            case CoordinatorEffect.CommitRound { Spec: var round }:
                Promise.Require(IsSettledSet(round), $"P11: round {round.Round} has a sum before the sites have settled");
                break;
        }
    }

    /// <summary>A party that holds its answers back computes them, and so logs them, only for the job's set.</summary>
    public void On(NodeEffect effect)
    {
        if (effect is NodeEffect.PrepareUpdate { Spec: var round } && Rules.OnPartyLost == PartyLossPolicy.Wait)
        {
            Promise.Require(round.IsOnlyRollCall || IsSettledSet(round), "P11: a party computes an answer before the sites have settled");
        }
    }

    public static void OnSubmitted(RoundOrder round) => Promise.Require(!round.IsOnlyRollCall, "P11: a vector leaves in a mere roll call");

    private bool IsSettledSet(RoundOrder round) => _settled?.Parties.Select(party => party.Node).SequenceEqual(round.Participants) == true;

    private void Check(PartyRecord record)
    {
        var small = plan.Small.Select(Resident.NameOf);
        var named = record.Parties.Select(party => party.Name).Concat(record.TooSmall).Concat(record.Away);
        Promise.Require(record.Parties.Count >= Rules.KMin, "P11: the sites settle below k_min");
        Promise.Require(!record.TooSmall.Except(small).Any(), "P11: a site that is not too small is left out as such");
        Promise.Require(_reportedAway.IsSupersetOf(record.Away), "P11: a site that is not away is left out as such");
        Promise.Require(named.Order().SequenceEqual(Rules.Sites.Order()), "P11: the settled set does not name who is missing");
        federation.Tally.Count(record.TooSmall.Count > 0 ? "sets settled without a small site" : "sets settled with every willing site");
        federation.Tally.Count(record.Away.Count > 0 ? "sets settled without an absent site" : "sets settled after all had come");
    }
}
