using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>What a party makes of the rounds it is selected for.</summary>
internal enum Habit
{
    /// <summary>Trains and uploads in time.</summary>
    Diligent,

    /// <summary>Its trainer fails, so it declines.</summary>
    Failing,

    /// <summary>Its owner's floor is above the job's, so it declines before training. Such a node does not lead.</summary>
    Strict,

    /// <summary>Never finishes training.</summary>
    Silent,

    /// <summary>Finishes after the upload deadline, even if a reorganisation extends it.</summary>
    Late,
}

/// <summary>Everything that goes wrong in one run, and when it stops.</summary>
/// <param name="Faults">What goes wrong all the time.</param>
/// <param name="LongestDelay">Of a message on a slow link.</param>
/// <param name="Disturbances">What happens once each.</param>
/// <param name="HealedAt">From then on nothing goes wrong any more: links deliver, processes are back.</param>
internal sealed record Swarm(Faults Faults, TimeSpan LongestDelay, ImmutableArray<Disturbance> Disturbances, TimeSpan HealedAt)
{
    public static readonly Swarm None = new(Faults.None, TimeSpan.Zero, [], TimeSpan.Zero);
}

/// <summary>Everything a seed decides about one run, except the draws made while it runs.</summary>
internal sealed record Scenario(
    ulong Seed, int Nodes, int NodesPerProcess, int LateJoiners, CoordinatorRules Rules, ImmutableArray<Habit> Habits, Swarm Swarm, EvilPlan? Evil = null)
{
    /// <summary>Rounds that may be lost after the network is healed: one under way, one by the leaders of it, and what their replacement costs.</summary>
    private const int LostRounds = 6;

    private static readonly TimeSpan LongestElectionGrace = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The rounds are not of training, but of a subject that asks each time about the last sum: nobody can know the next order before the commit.
    /// </summary>
    public bool IsChain { get; init; }

    /// <summary>Set if the run averages exactly.</summary>
    public ExactPlan? Exact { get; init; }

    /// <summary>Set if rounds take half an hour, and the network fails for hours.</summary>
    public OutagePlan? Outages { get; init; }

    /// <summary>Whether training outlives its round. Drawn apart from everything else.</summary>
    public bool KeepsTraining { get; init; } = Randomness.For(Seed, "kept training").OneIn(2);

    public LeaderPlan Leadership { get; init; } = LeaderPlan.None;

    /// <summary>Null for a run that is exempt from the rules on changing parties.</summary>
    public PartyPlan? Parties { get; init; }

    /// <summary>Set if the run is one of a service's jobs.</summary>
    public ServiceJob? Job { get; init; }

    /// <summary>Set if the run is one of a history in groups.</summary>
    public GroupPlan? Groups { get; init; }

    /// <summary>Null if no node locks its sum.</summary>
    public LockPlan? Locks { get; init; }

    /// <summary>Null if the job has no training code.</summary>
    public CodePlan? Code { get; init; }

    /// <summary>Null unless the sites may settle.</summary>
    public SettlePlan? Settles { get; init; }

    /// <summary>Whether no party, link or server fails.</summary>
    public bool IsCalm => Swarm == Swarm.None && Diligent == Nodes;

    public int Processes => (Nodes + NodesPerProcess - 1) / NodesPerProcess;

    public int Diligent => Habits.Count(h => h == Habit.Diligent);

    /// <summary>What the run does after so many commits, the last of which made this of its state.</summary>
    public NextStep After(int committed, Hash256 state, TrainingHistory? history = null) =>
        !IsChain ? TrainingSchedule.After(Rules, committed, state, Rules.Encoding.Clip, judged: null, history)
        : committed >= Rules.Rounds ? new NextStep.End(true, $"{committed} links")
        : new NextStep.Ask(new SubjectQuestion(new SubjectTerms("chain", state, Ring.Dimension, Rules.Encoding.RingBits))
        {
            // An evil server's rounds look like those of a fixed set, but take whichever parties are present.
            TakesAll = Settles is not null || (Evil is not null && Parties is not null),
        });

    /// <summary>Even if every unreliable party were selected, enough others are.</summary>
    public bool MustSucceed(int leftForGood)
    {
        if (Groups is not null)
        {
            return Groups.Attack == GroupAttack.None && GroupPlan.KeepsAGroup(this, leftForGood);
        }

        int fewest = Nodes - LateJoiners - leftForGood;
        int selected = Math.Max((int)Math.Ceiling(fewest * Rules.Fraction), Math.Min(Rules.KMin, fewest));
        bool waitsInVain = (Rules.OnPartyLost == PartyLossPolicy.Wait || Settles is not null) && leftForGood > 0;
        return Evil is null && !waitsInVain && Settles?.Refusing is null && selected - (Nodes - Diligent) >= Rules.KMin;
    }

    /// <summary>k_min is out of reach.</summary>
    public bool MustFail => Diligent < Rules.KMin;

    /// <summary>Every phase of a round and of what comes before it, used up to its deadline.</summary>
    public TimeSpan LongestRound => Rules.ElectionWindow + LongestElectionGrace + Rules.KeyDeadline + LongestOpenRound
        + (Rules.DeadlineCap ?? TimeSpan.Zero);

    /// <summary>
    /// From a round's opening to its end: uploads, a reorganisation while they last and one after them, closing, releasing (promise L2).
    /// </summary>
    public TimeSpan LongestOpenRound => (Rules.DeadlineCap ?? Rules.UploadDeadline)
        + (Rules.CloseDeadline * (3 + LeaderCare.MaxReplacements)) + (2 * (Rules.ElectionWindow
        + LongestElectionGrace + Rules.KeyDeadline)) + Slack;

    /// <summary>Once healed, a run that can succeed does so soon; one that cannot gives up.</summary>
    public TimeSpan LongestRun => Swarm.HealedAt + (Outages?.Outages.Max(o => o.Begins + o.Length) ?? TimeSpan.Zero) + (LongestRound
        * (Sums + (MustSucceed(0) ? LostRounds : Sums * Rules.MaxConsecutiveAborts)))
        + (Rules.FixesParties || Settles is not null ? Rules.PartyDeadline : TimeSpan.Zero);

    /// <summary>An exact round may follow a calibration or an overflow, and precede an evaluation.</summary>
    private int Sums => Rules.AllRounds * (Exact is null ? 1 : 3);

    public override string ToString() =>
        $"seed {Seed}: {Nodes} nodes ({NodesPerProcess} per process, {LateJoiners} late), {Rules.Leaders} leaders {Rules.Election}, "
        + $"{Rules.Layout}, fraction {Rules.Fraction}, k_min {Rules.KMin}, {Rules.Rounds} rounds{(IsChain ? " of a chain" : "")}{(Rules.Standardize ? " after two of statistics" : "")}, "
        + $"on loss {Rules.Care.OnLoss}, tenure {Rules.Care.Tenure}{(Rules.Care.LeadersIntersect ? ", leaders intersect" : "")}, "
        + $"habits [{string.Join(' ', Habits.Where(h => h != Habit.Diligent))}]\n  faults {Swarm.Faults} until {Swarm.HealedAt.TotalSeconds:0.0} s, troubles "
        + $"[{string.Join("; ", Swarm.Disturbances)}]{(Evil is null ? "" : $"\n  {Evil}")}"
        + (Leadership == LeaderPlan.None ? "" : $"\n  candidates {Rules.Candidates}, {Leadership}")
        + (Parties is null ? "" : $"\n  {Parties}")
        + (Groups is null ? "" : $"\n  {Groups}")
        + (Locks is null ? "" : $"\n  {Locks}")
        + (Settles is null ? "" : $"\n  {Settles} of {Rules.Sites.Count} sites")
        + (Code is null ? "" : $"\n  {Code}")
        + (KeepsTraining ? "\n  training is kept" : "")
        + (Rules.DeadlineCap is { } cap ? $"\n  deadlines follow progress up to {cap}" : "")
        + (Outages is null ? "" : $"\n  {string.Join("\n  ", Outages.Outages)}")
        + (Exact is null ? "" : $"\n  {Exact}, evaluate every {Rules.Options!.EvaluateEvery}");
}
