using DemoFl.Learning.Direct;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Tests;

/// <summary>
/// A task's rounds on the product's <see cref="RoundDriver"/>, without a network, masks or the leaders' noise. Every site is in every sum
/// of a query. The sites answer one after another, and the first exception, such as a refusal, reaches the test.
/// </summary>
/// <param name="task">The coordinator's side of the task.</param>
internal sealed class DirectFederation(IRoundSubject task) : IDirectRun
{
    /// <summary>The rules of a query. They have no leaders, who would add noise, and repeat no round.</summary>
    public static readonly CoordinatorRules QueryRules = new(
        Run: default,
        Leaders: 0,
        ElectionMode.First,
        ElectionWindow: default,
        KeyDeadline: default,
        MinimumNodes: 1,
        Fraction: 1,
        KMin: 1,
        Layout.Masked,
        new EncodingRules(64, 1, 1, Lanes.LossFractionBits, 1, 1),
        new TrainingPlan("external", 1, 1, 1, 1, 0, 0, 1),
        UploadDeadline: default,
        CloseDeadline: default,
        Rounds: 1,
        MaxConsecutiveAborts: 1
    );

    private static readonly NextStep.End Paused = new(Succeeded: false, "the test has paused the run");

    private Round _lastRound;
    private int _roundsLeft;

    public DirectSites Sites { get; init; } = new();

    public CoordinatorRules Rules { get; init; } = QueryRules;

    /// <summary>The length that the job has announced. No round may ask for more.</summary>
    public int LongestAnswer { get; init; } = int.MaxValue;

    /// <summary>The parties that a query's round needs, for a server that allows dropouts; null for all.</summary>
    public int? KMin { get; init; }

    /// <summary>Replaces the task's name in a query's round requests; null to keep it.</summary>
    public string? Subject { get; init; }

    /// <summary>Called before each round. Its result replaces the state.</summary>
    public Func<SubjectState, SubjectState>? BeforeRound { get; init; }

    /// <summary>Computes the revealed sum, for tasks whose leaders do more than add.</summary>
    public Func<RoundOrder, SubjectState, RoundSum, Task<RoundSum>>? Reveal { get; init; }

    /// <summary>Changes the result of each round before the server stores and broadcasts it.</summary>
    public Func<SubjectState, SubjectState> Tamper { get; init; } = state => state;

    /// <summary>Receives the committed rounds.</summary>
    public List<PlayedRound> Rounds { get; init; } = [];

    public SubjectState State { get; set; } = new(ReadOnlyMemory<byte>.Empty);

    Blob IDirectRun.Content => State.Blob;

    /// <summary>Runs from a state to the end, and returns the last state.</summary>
    /// <exception cref="NoAnswerException">A site refuses, or the task fails.</exception>
    public async Task<SubjectState> FinishAsync(SubjectState state)
    {
        var end = await RunAsync(state);
        return end.Succeeded ? State : throw new NoAnswerException(end.Reason);
    }

    /// <summary>Runs from a state, for at most so many rounds.</summary>
    public Task<NextStep.End> RunAsync(SubjectState state, int rounds = int.MaxValue)
    {
        State = state;
        _lastRound = default;
        return ContinueAsync(rounds);
    }

    /// <summary>Continues from <see cref="State"/>, with the next round number.</summary>
    public Task<NextStep.End> ContinueAsync(int rounds = int.MaxValue)
    {
        _roundsLeft = rounds;
        var driver = new RoundDriver(Rules with { KMin = KMin ?? Rules.KMin }, Sites, this, new SpareVectors());
        return driver.RunAsync(Next(), _lastRound, CancellationToken.None);
    }

    async Task<CoordinatorInput> IDirectRun.CommitAsync(RoundOrder order, CarriedRound round)
    {
        order = Sites.WithStoredIds(order);
        var before = State;
        var sum = Reveal is null ? round.Sum : await Reveal(order, before, round.Sum);
        long[] words = order is SubjectOrder ? sum.Integers() : [];
        var step = task.Take(before, order, sum);
        State = Tamper(step.State);
        Rounds.Add(new PlayedRound(order, before, words, step with { State = State }));
        _lastRound = order.Round;
        _roundsLeft--;
        return new CoordinatorInput.CommitDone(order.Round, State.Hash, step.Totals, Next());
    }

    void IDirectRun.On(CoordinatorEvent happened) { }

    private NextStep Next()
    {
        var next = task.Next(State);
        if (next is NextStep.End)
        {
            return next;
        }

        if (_roundsLeft == 0)
        {
            return Paused;
        }

        if (BeforeRound is not null)
        {
            State = BeforeRound(State);
            next = task.Next(State);
        }

        Sites.State = State;
        return next is NextStep.Ask { Question: SubjectQuestion query } ? Ask(query) : WithoutAbsentSites(next);
    }

    /// <summary>Asks the present sites even if the query names others, because the sites themselves must refuse that.</summary>
    private NextStep.Ask Ask(SubjectQuestion query)
    {
        Assert.InRange(query.Terms.Length, 1, LongestAnswer);
        var terms = query.Terms with { Subject = Subject ?? query.Terms.Subject };
        return new NextStep.Ask(query with { Terms = terms, Exactly = [], TakesAll = KMin is null, TakesAllUntil = null });
    }

    /// <summary>Takes the step that follows the timeout of a round whose site has left.</summary>
    private NextStep WithoutAbsentSites(NextStep next)
    {
        while (next is NextStep.Ask { Question: var waiting } && !waiting.Exactly.All(Sites.Ids.Contains))
        {
            next = waiting.Without!.Then;
        }

        return next;
    }
}

/// <summary>The coordinator's view of a committed round.</summary>
/// <param name="Order">The round request.</param>
/// <param name="Before">The state that the sites have answered.</param>
/// <param name="Sum">The revealed sum of a query; empty in training.</param>
/// <param name="Step">The task's result.</param>
internal sealed record PlayedRound(RoundOrder Order, SubjectState Before, long[] Sum, SubjectStep Step)
{
    /// <summary>The state that the server stores and broadcasts next.</summary>
    public SubjectState State => Step.State;
}
