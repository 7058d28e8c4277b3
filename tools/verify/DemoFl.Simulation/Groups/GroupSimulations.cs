namespace DemoFl.Simulation;

/// <summary>Histories of training in groups, one for each seed. Thread-safe.</summary>
public static class GroupSimulations
{
    /// <inheritdoc cref="Simulations.FirstViolation"/>
    public static string? FirstViolation(ulong firstSeed, int count)
    {
        for (ulong i = 0; i < (ulong)count; i++)
        {
            ulong seed = unchecked(firstSeed + i);
            if (Run(seed).Violation is { } violation)
            {
                return $"{seed}: {violation.Message}";
            }
        }

        return null;
    }

    internal static SimulatedGroups Run(ulong seed, Trace? trace = null)
    {
        var groups = new SimulatedGroups(seed, trace ?? new Trace());
        groups.Run();
        return groups;
    }
}

/// <summary>
/// Two jobs with dropouts, newcomers, sampling and evaluations, on the same sites or up to five more or fewer. One history in five has
/// one job and a dishonest server instead, and a few have one job under <see cref="PartyLossPolicy.Continue"/>.
/// </summary>
internal sealed class SimulatedGroups(ulong seed, Trace trace) : ISimulated
{
    private readonly SplitMix64 _draw = Randomness.For(seed, "groups");
    private readonly List<Federation> _jobs = [];

    public ulong Seed => seed;

    public Exception? Violation { get; private set; }

    public Trace Trace => trace;

    public Tally Tally { get; } = new();

    public long Happened => _jobs.Sum(job => job.Events.Happened);

    public string Ending => Violation is null ? "histories that kept every promise" : "seeds that broke a promise";

    public void Run()
    {
        try
        {
            RunJobs();
        }
#pragma warning disable CA1031 // Whatever a machine throws breaks a promise: none may throw.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Violation = e;
        }

        _jobs.ForEach(job => Tally.Add(job.Tally));
    }

    public override string ToString()
    {
        string jobs = string.Join('\n', _jobs.Select(job => $"{job.Scenario.Rules.OnPartyLost}, {job.Scenario}"));
        string ending = Violation is InvariantException ? Violation.Message : $"{Violation}";
        return Violation is null ? jobs : $"{jobs}\n{ending}\nThe last events:\n{Trace.Tail}";
    }

    private void RunJobs()
    {
        int k = _draw.OneIn(4) ? 4 : 3;
        var history = new GroupHistory(k, ownersAgree: _draw.OneIn(3), Tally);
        if (_draw.OneIn(5))
        {
            var plan = new GroupPlan(history, _draw.Pick(Enum.GetValues<GroupAttack>()[1..]));
            var job = Draw(plan, k, sites: _draw.Between(2 * k, 3 * k), late: 0, PartyLossPolicy.Groups);
            Finish(job with { Evil = new EvilPlan(Tampering.None, []), Locks = new LockPlan() });
            return;
        }

        var honest = new GroupPlan(history, GroupAttack.None);
        int sites = _draw.Between(k + 1, 4 * k);
        if (_draw.OneIn(20))
        {
            Finish(Draw(honest, k, sites, late: 0, PartyLossPolicy.Continue));
            return;
        }

        int late = _draw.OneIn(3) ? _draw.Between(0, Math.Min(k + 1, sites - k)) : 0;
        var first = Finish(Draw(honest, k, sites, late, PartyLossPolicy.Groups));

        int again = _draw.OneIn(3) ? sites : Math.Max(k, sites + _draw.Between(-5, 5));
        var policy = _draw.OneIn(4) ? PartyLossPolicy.Wait : PartyLossPolicy.Groups;
        var second = Finish(Draw(honest, k, again, late: 0, policy));

        bool isRepeat = late == 0 && again == sites && first.IsCalm && second.IsCalm;
        Promise.Require(!isRepeat || !history.HasAsked, "P15: an owner is asked about a job with the same sites");
        Tally.Count(isRepeat ? "second jobs with the same sites" : "second jobs with other sites or faults");
    }

    private Scenario Finish(Scenario scenario)
    {
        var job = new Federation(scenario, trace);
        _jobs.Add(job);
        var outcome = job.Run();
        scenario.Groups!.History.Check();
        Tally.Count(outcome.Succeeded ? "jobs that succeeded" : "jobs that were refused or failed");
        var rounds = outcome.Reports.OfType<CoordinatorEvent.RoundStarted>();
        int firstGroups = (scenario.Nodes - scenario.LateJoiners) / scenario.Rules.KMin;
        if (rounds.Any(round => round.Spec.Groups.Any(group => group > firstGroups)))
        {
            Tally.Count("jobs with a group of newcomers");
        }

        return scenario;
    }

    /// <summary>All jobs of a history have its seed, so that their sites have the same keys.</summary>
    private Scenario Draw(GroupPlan plan, int k, int sites, int late, PartyLossPolicy policy)
    {
        bool isHonest = plan.Attack == GroupAttack.None;
        var rules = ScenarioDraw.Rules(_draw, _draw.Next(), leaders: _draw.Between(2, 3), early: sites - late, k);
        rules = rules with
        {
            Layout = rules.Delivery.HasLeaders && isHonest ? rules.Layout : Layout.Masked,
            Fraction = policy == PartyLossPolicy.Groups && _draw.OneIn(3) ? 0.5 : 1,
            Rounds = _draw.Between(2, late > 0 ? 12 : 5),
            DeadlineCap = _draw.OneIn(3) ? TimeSpan.FromSeconds(12) : null,
            OnPartyLost = policy,
            PartyDeadline = TimeSpan.FromSeconds(30),
            EndsWithoutWillingParties = true,
        };
        var habits = new Habit[sites];
        if (_draw.OneIn(4))
        {
            habits[_draw.Below(sites)] = _draw.Pick([Habit.Failing, Habit.Silent]);
        }

        var swarm = _draw.OneIn(3) ? Swarm.None : SwarmDraw.From(_draw, evil: !isHonest);
        var scenario = new Scenario(seed, sites, NodesPerProcess: 1, late, rules, [.. habits], swarm)
        {
            Groups = plan,
            Locks = _draw.OneIn(4) ? null : new LockPlan(),
        };
        return ScenarioDraw.WithEnoughAttempts(_draw.OneIn(2) ? ExactPlan.AddTo(scenario, _draw) : scenario);
    }
}
