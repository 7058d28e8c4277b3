using System.Collections.Immutable;
using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests.Subjects.Groups;

/// <summary>Fifteen parties in five groups, whose updates are known, and a coordinator that sees nothing but sums.</summary>
internal sealed class GroupsPlay
{
    public const int Groups = 5,
        PerGroup = 3;

    private static readonly EncodingRules Encoding = new(32, 1, 10, Lanes.LossFractionBits, 1, 1);
    private readonly CoordinatorRules _rules = new(
        new RunId(1),
        3,
        ElectionMode.First,
        default,
        default,
        Groups * PerGroup,
        1,
        PerGroup,
        Layout.Masked,
        Encoding,
        new TrainingPlan("external", 2, 1, 32, 0.05, 0, 0, 1),
        TimeSpan.FromSeconds(1),
        TimeSpan.FromSeconds(1),
        Rounds: 4
    )
    {
        Groups = Groups,
    };

    private readonly GroupedTraining _run;
    private readonly SpareVectors _spares = new();
    private Round _round;

    public GroupsPlay()
    {
        _run = new GroupedTraining(new TrainingRun(_rules), _rules, TimeSpan.FromMinutes(30));
        Watches = [.. Parties.Select(_ => new TrainingWatch())];
    }

    public ImmutableArray<NodeId> Parties { get; } =
    [.. Enumerable.Range(1, Groups * PerGroup).Select(i => new NodeId(Hash256.Of([(byte)i]))).OrderBy(p => p.Value)];

    /// <summary>Each party's checks on the run.</summary>
    public ImmutableArray<TrainingWatch> Watches { get; }

    /// <summary>Each party's model update.</summary>
    public Func<NodeId, float[]> Update { get; set; } = _ => [0.5f, -0.25f];

    /// <summary>The absent parties.</summary>
    public HashSet<NodeId> Away { get; } = [];

    /// <summary>The round requests so far.</summary>
    public List<RoundOrder> Orders { get; } = [];

    public List<CoordinatorEvent> Notices { get; } = [];

    public SubjectState State { get; private set; } = new TrainingState(new byte[2 * sizeof(float)], 0, new ClipState(1, 0), null, null);

    public float[] Model => MemoryMarshal.Cast<byte, float>(State.Content.Span).ToArray();

    /// <summary>The parties of all rounds that trained.</summary>
    public IEnumerable<ImmutableArray<NodeId>> Summed => Orders.OfType<RoundSpec>().Select(order => order.Participants);

    /// <summary>
    /// Plays one round; returns the run's end, or null if it continues. Rounds that wait for an absent party are aborted, as after a
    /// timeout.
    /// </summary>
    public NextStep.End? Next()
    {
        var next = _run.Next(State);
        while (next is NextStep.Ask { Question: var waiting } && waiting.Exactly.Any(Away.Contains))
        {
            next = waiting.Without!.Then;
        }

        if (next is NextStep.End end)
        {
            return end;
        }

        var question = ((NextStep.Ask)next).Question;
        _round = _round.Next;
        var order = question.Order(_rules, _round, question.Exactly.IsEmpty ? Parties : question.Exactly);
        Orders.Add(order);
        var step = _run.Take(State, order, SumOf(order));
        Notices.AddRange(step.Notice is null ? [] : [step.Notice]);
        State = step.State;
        return null;
    }

    /// <summary>Restarts the coordinator from its stored state.</summary>
    public void Restart()
    {
        var kept = (TrainingState)State;
        State = new TrainingState(kept.Content, kept.CommittedRounds, kept.Clip, kept.Moments, kept.Judged) { Beside = kept.Beside };
    }

    public NextStep.End Finish()
    {
        NextStep.End? end;
        do
        {
            end = Next();
        } while (end is null);
        return end;
    }

    private RoundSum SumOf(RoundOrder order)
    {
        Assert.Equal(order.Participants.Length, order.KMin);
        var sum = new RingVector((RingWidth)order.RingBits, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        foreach (var party in order.Participants)
        {
            var own = new RingVector(sum.Ring, sum.Length);
            PartyAnswer answer = order is RoundSpec round
                ? new TrainedUpdate(round, Trained(party), _spares, new ErrorFeedback())
                : new ExactAnswer([1]);
            answer.Write(own, lanes);
            sum.Add(own);
        }

        return new RoundSum(order.Participants.Length, sum, lanes, []);
    }

    private LocalUpdate Trained(NodeId party) =>
        new()
        {
            Before = State.Content.Length == 0 ? default : Model,
            OwnsBefore = false,
            After = [.. Model.Zip(Update(party), (w, u) => w + u)],
            Tensors = [],
            Result = new TrainingResult(10, 1, 5, 10),
            HasValidationData = false,
        };
}
