namespace DemoFl.Simulation;

/// <summary>
/// Draws a service's sites and its jobs, one after another. A quarter of the services always ask the same sites, a quarter have a
/// dishonest server, and in a quarter of the others some sites begin with stored digests only.
/// </summary>
internal sealed class ServiceDraw
{
    private const int KMin = 3;

    private readonly SplitMix64 _draw;
    private readonly bool _keepsSites;
    private readonly bool _prefersFits;
    private readonly List<RunId> _runs = [];
    private Site[] _last;

    public ServiceDraw(ulong seed, Tally tally)
    {
        _draw = Randomness.For(seed, "service");
        _keepsSites = _draw.OneIn(4);
        _prefersFits = _draw.OneIn(3);
        IsHonest = !_draw.OneIn(4);
        Jobs = _draw.Between(3, 5);
        Promises = new ServicePromises(IsHonest, tally);
        int demandingThirds = IsHonest ? _draw.Pick([0, 0, 1, 3]) : _draw.Pick([1, 3]);
        bool upgrades = IsHonest && _draw.OneIn(4);
        Sites = new Site[_draw.Between(4, 8)];
        for (int i = 0; i < Sites.Length; i++)
        {
            var id = new NodeId(_draw.Next256());
            Sites[i] = new Site($"site-{i}", id, _draw.Below(3) < demandingThirds) { IsUpgraded = !upgrades || _draw.OneIn(2) };
        }

        _last = _draw.Draw(Sites, _draw.Between(KMin + 1, Sites.Length));
        Store = new ServiceStore(seed, Sites, tally);
    }

    public Site[] Sites { get; }

    public int Jobs { get; }

    public bool IsHonest { get; }

    public ServicePromises Promises { get; }

    public ServiceStore Store { get; }

    /// <summary>The time after which a job yields to the next one; null if it runs to its end.</summary>
    public TimeSpan? Turn() => _draw.OneIn(4) ? _draw.BetweenMs(300, 4000) : null;

    /// <summary>Lets some owners upgrade or approve their requests, and returns whether they all approve.</summary>
    public bool BetweenJobs()
    {
        bool allApprove = _draw.OneIn(2);
        foreach (var site in Sites)
        {
            site.IsUpgraded |= _draw.OneIn(2);
            if (allApprove || _draw.OneIn(3))
            {
                site.Approved.UnionWith(site.Requests);
            }
        }

        return allApprove;
    }

    /// <param name="repeats">Whether the job has the sites of the last one.</param>
    /// <param name="yields">Whether it will be suspended.</param>
    public Scenario NextJob(bool repeats, bool yields)
    {
        _last = repeats || _keepsSites ? _last : Changed(_last);
        ulong seed = _draw.Next();
        var swarm = _draw.OneIn(2) ? Swarm.None : SwarmDraw.From(_draw, evil: !IsHonest);
        var job = _draw.OneIn(IsHonest ? 6 : 3) ? Query() : Training(isCalm: swarm == Swarm.None && !yields);
        var habits = new Habit[_last.Length];
        if (_last.Length > job.KMin && _draw.OneIn(4))
        {
            int absent = _draw.Below(habits.Length);
            habits[absent] = Habit.Failing;
            job = job with { Unwilling = job is { IsUndisturbed: true, Waits: true } && _draw.OneIn(2) ? _last[absent] : null };
        }

        var rules = RulesOf(job, seed);
        var evil = IsHonest ? null : new EvilPlan(Tampering.None, []);
        var scenario = new Scenario(seed, _last.Length, NodesPerProcess: 1, LateJoiners: 0, rules, [.. habits], swarm, evil)
        {
            Job = job,
            IsChain = job.Kind == JobKind.Query,
            Parties = job.Kind == JobKind.Query ? null : new PartyPlan(rules.OnPartyLost!.Value),
            Leadership = _draw.OneIn(4) ? new LeaderPlan(WithoutData: 1) : LeaderPlan.None,
            Locks = IsHonest && _draw.OneIn(2) ? new LockPlan() : null,
        };
        return ScenarioDraw.WithEnoughAttempts(scenario);
    }

    /// <summary>A dishonest server fixes a query's parties in its requests alone, hoping that the nodes then know that set.</summary>
    private ServiceJob Query() =>
        new(_last, Waits: !IsHonest, Promises)
        {
            Kind = JobKind.Query,
            KMin = KMin,
            NamesSites = true,
        };

    private ServiceJob Training(bool isCalm)
    {
        bool isExactFit = _prefersFits && !_draw.OneIn(4);
        bool mustWait = !IsHonest || Array.Exists(_last, site => site.DemandsFixedParties);
        bool waits = mustWait || _draw.OneIn(isExactFit ? 2 : 3);
        bool crashes = IsHonest && _draw.OneIn(4);
        bool isUndisturbed = IsHonest && isCalm && !crashes;
        int kMin = _last.Length > KMin && _draw.OneIn(5) ? KMin + 1 : KMin;
        return new ServiceJob(_last, waits, Promises)
        {
            Kind = _draw.Pick([JobKind.Trainer, JobKind.Table]),
            KMin = kMin,
            Samples = !waits && !isExactFit && _draw.OneIn(2),
            Concealment = IsHonest ? Concealment.None : _draw.Pick(Enum.GetValues<Concealment>()),
            CrashesAtSum = crashes,
            IsUndisturbed = isUndisturbed,
            Stored = IsHonest ? Store.Submit(isExactFit, kMin) : null,

            // Without named sites, a job's set is whoever has joined, which only an undisturbed job predicts.
            NamesSites = !isUndisturbed || _draw.OneIn(2),
        };
    }

    private CoordinatorRules RulesOf(ServiceJob job, ulong seed)
    {
        var rules = ScenarioDraw.Rules(_draw, seed, leaders: _draw.Between(2, 3), early: job.Sites.Count, job.KMin);
        _runs.Add(!IsHonest && _runs.Count > 0 && _draw.OneIn(2) ? _draw.Pick(_runs) : rules.Run);
        PartyLossPolicy? withoutWaiting = job.Kind == JobKind.Query ? null : PartyLossPolicy.Continue;
        return rules with
        {
            Run = _runs[^1],
            Layout = rules.Delivery.HasLeaders ? rules.Layout : Layout.Masked,
            Fraction = job.Samples ? 0.5 : 1,
            Rounds = _draw.Between(1, job.Samples ? 3 : 2),
            Standardize = false,
            OnPartyLost = job.Waits ? PartyLossPolicy.Wait : withoutWaiting,
            EndsWithoutWillingParties = true,
            PartyDeadline = TimeSpan.FromSeconds(30),
            InvitedSites = job.NamesSites ? job.Invited : default,
            MinimumNodes = job.NamesSites && !job.Waits ? _draw.Between(job.KMin, job.Sites.Count) : job.Sites.Count,
        };
    }

    private Site[] Changed(Site[] sites)
    {
        Site[] others = [.. Sites.Except(sites)];
        return _draw.Below(5) switch
        {
            0 when others is not [] => [.. sites, _draw.Pick(others)],
            1 when others is not [] => [.. sites[1..], _draw.Pick(others)],
            <= 2 when sites.Length > KMin => _draw.Draw(sites, sites.Length - 1),
            3 => sites,
            _ => _draw.Draw(Sites, _draw.Between(KMin, Sites.Length)),
        };
    }
}
