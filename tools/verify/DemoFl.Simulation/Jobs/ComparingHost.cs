namespace DemoFl.Simulation;

/// <summary>Hosts the product's <see cref="JobComparison"/> for each turn of one job, and writes the job's report.</summary>
internal sealed class ComparingHost(Federation federation, ServerHost server, StoredJob stored)
{
    private readonly ServiceJob _job = federation.Scenario.Job!;
    private readonly SplitMix64 _draw = Randomness.For(federation.Scenario.Seed, "crash at a sum");
    private readonly ComparisonPromises _promises = new(federation.Scenario.Job!, stored, federation.Tally);
    private readonly HashSet<string> _contacts = [];
    private JobComparison _comparison = null!;
    private string[]? _tookPart;
    private NodeId[] _committing = [];
    private bool _hasPlannedCrash;

    /// <summary>Begins a turn with nothing but the stored files, and returns the rules for its coordinator.</summary>
    public CoordinatorRules Begin(CoordinatorProgress journal)
    {
        stored.Journal = journal;
        _tookPart = journal.CommittedRounds == 0 ? [] : stored.Sites;
        _contacts.Clear();
        if (_job.NamesSites)
        {
            _contacts.UnionWith(stored.Store.Sites.Except(_job.Sites).Select(site => site.Name));
        }

        _comparison = new JobComparison(stored.Read(), stored.Store.Jobs.Select(job => job.Read()), stored.ExposedSites)
        {
            SamplesParties = _job.Samples,
            NamedSites = _job.NamesSites ? [.. _job.Sites.Select(site => site.Name)] : [],
        };
        _promises.OnTurn();
        _comparison.ReviewEarlierTurns().ForEach(Report);
        return federation.Scenario.Rules;
    }

    public void OnJoined(Resident node) => _contacts.Add(node.Name);

    public void On(CoordinatorEffect effect)
    {
        switch (effect)
        {
            case CoordinatorEffect.Journal { Entry: JournalEntry.PartiesRecorded m }:
                stored.History.OnRecorded(m.Record);
                break;
            case CoordinatorEffect.AcceptSums:
                MayPlanCrash();
                break;
            case CoordinatorEffect.CommitRound m:
                _committing = [.. m.Intersection.Contributions.Select(contribution => contribution.Party)];
                stored.History.OnCommitting(NamesOf(_committing));
                MayPlanCrash();
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.Committed }:
                OnCommitted();
                break;
        }
    }

    public void Crash(ServerStorage storage)
    {
        if (stored.Store.IsCluster)
        {
            storage.FailOver();
            stored.Store.FailOver();
        }
        else
        {
            stored.Store.Crash(stored);
        }
    }

    /// <summary>Ends a turn, which leaves this journal.</summary>
    public void Close(CoordinatorProgress journal)
    {
        stored.Journal = journal;
        stored.IsOver = server.Finished is not null;
        stored.History.IsInterrupted |= !stored.IsOver;
        stored.History.OnRecorded(journal.Parties);
        stored.History.OnCommitted(journal.CommittedRounds);
        if (stored.IsOver)
        {
            _promises.AtEnd();
        }
    }

    private string[] NamesOf(IEnumerable<NodeId> parties) => [.. parties.Select(federation.Population.NameOf)];

    private void MayPlanCrash()
    {
        // Later rounds are as likely as the first, since only they leave a report that lacks some sites.
        int roundsLeft = Math.Max(1, federation.Scenario.Rules.Rounds - server.Machine.CommittedRounds);
        if (_job.CrashesAtSum && !_hasPlannedCrash && _draw.OneIn(2 * roundsLeft))
        {
            _hasPlannedCrash = true;
            server.CrashPlan.After(_draw.Between(1, 5));
        }
    }

    private void OnCommitted()
    {
        stored.History.OnCommitted(server.Machine.CommittedRounds);
        if (_tookPart is not null)
        {
            var joined = NamesOf(_committing).Intersect(_contacts);
            _tookPart = [.. _tookPart.Union(joined).Union(SummedSites.NamesOf(_committing, stored.Journal!.Parties))];
            _comparison.Review(_tookPart, _contacts).ForEach(Report);
        }

        stored.ReportRound(_tookPart);
    }

    private void Report(SiteExposure exposure)
    {
        federation.Note("service", exposure);
        _promises.OnReported(exposure, _contacts);
        stored.ExposedSites.UnionWith(exposure.Sites);
        server.Reports.Add(new CoordinatorEvent.Warning(exposure.Warning));
    }
}
