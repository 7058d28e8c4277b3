using DemoFl.Consent;
using DemoFl.Node.Rounds;

namespace DemoFl.Node.Tests.Rounds;

/// <summary>A party states why it declines as a cause. Its text decides only for nodes and servers of earlier releases.</summary>
public sealed class DeclineCauseTests
{
    private const string Work = "making the update";

    private static readonly (Exception Failure, DeclineCause Exact, DeclineCause UnderEpsilon)[] Failures =
    [
        (new NoAnswerException("it has no column 'courses failed'"), DeclineCause.Refused, DeclineCause.Refused),
        (new RpcException(new Status(StatusCode.Internal, "reset")), DeclineCause.Failed, DeclineCause.Failed),
        (new RecordException("full", new IOException()), DeclineCause.Unrecorded, DeclineCause.Unrecorded),
        (OfTrainer(DeclineCause.TooSlow), DeclineCause.TooSlow, DeclineCause.TooSlow),
        (OfTrainer(DeclineCause.TrainerUnreachable), DeclineCause.TrainerUnreachable, DeclineCause.TrainerUnreachable),
        (OfTrainer(DeclineCause.TrainerFailed), DeclineCause.TrainerFailed, DeclineCause.Failed),
        (OfTrainer(DeclineCause.NoExamples), DeclineCause.NoExamples, DeclineCause.Failed),
        (OfTrainer(DeclineCause.NotFinite), DeclineCause.NotFinite, DeclineCause.Failed),
        (new Sharing.NonFiniteUpdateException(index: 0), DeclineCause.NotFinite, DeclineCause.Failed),
        (new InsufficientMemoryException(), DeclineCause.Failed, DeclineCause.Failed),
        (new InvalidOperationException(), DeclineCause.Failed, DeclineCause.Failed),
    ];

    [Fact]
    public void Cause_OfEachFailure_IsCoarseUnderAnEpsilon() => Assert.All(Failures, known =>
        {
            Assert.Equal(known.Exact, BackgroundWork.Outward(Work, known.Failure, isPrivate: false).Cause);
            Assert.Equal(known.UnderEpsilon, BackgroundWork.Outward(Work, known.Failure, isPrivate: true).Cause);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reason_OutOfMemory_IsNamedUnlessUnderAnEpsilon(bool isPrivate)
    {
        string reason = BackgroundWork.Outward(Work, new AggregateException(new InsufficientMemoryException()), isPrivate).Reason;

        Assert.Equal(!isPrivate, reason.Contains("out of memory", StringComparison.Ordinal));
    }

    [Fact]
    public void Wire_EveryCause_ArrivesWhateverTheReasonSays() => Assert.All(Enum.GetValues<DeclineCause>(), cause =>
        {
            var declined = new Decline(cause, DropReasons.TrainerFailed).ToMessage(new Round(1));
            var outage = new NodeMessage.Availability(DropReasons.TrainerFailed) { Cause = cause };

            Assert.Equal($"{cause}", $"{NodeFrames.ToWire(declined).Declined.Cause}");
            Assert.Equal(declined, NodeFrames.FromWire(NodeFrames.ToWire(declined)));
            Assert.Equal(outage, NodeFrames.FromWire(NodeFrames.ToWire(outage)));
        });

    [Theory]
    [InlineData(0)]
    [InlineData(99)]
    public void Wire_WithoutAKnownCause_IsMalformed(int cause) =>
        Assert.Throws<WireFormatException>(() => Received(DropReasons.TooSlow, (V1.DropCause)cause));

    [Fact]
    public async Task Run_RefusalWordedLikeAnOutage_EndsAtOnce()
    {
        var rules = Rules.Of(nodes: 3, rounds: 1) with { EndsAtRefusal = true };
        await using var federation = await Federation.StartAsync(rules);
        federation.JoinAll(2);
        federation.Join("ada", StubTrainer.Moving((_, _) => throw new NoAnswerException(DropReasons.Unreachable), 1));

        var refused = await federation.Events.WhenAsync<CoordinatorEvent.Refused>();
        var dropped = await federation.Events.WhenAsync<CoordinatorEvent.Dropped>(party => party.Name == "ada");

        Assert.Equal((true, DeclineCause.Refused), (refused.IsFinal, dropped.DeclineCause));
    }

    private static TrainerException OfTrainer(DeclineCause cause) => new("a secret") { Told = cause };

    private static DeclineCause Received(string reason, V1.DropCause cause)
    {
        var frame = new V1.NodeFrame
        {
            Declined = new V1.Declined { Reason = reason, Cause = cause },
        };
        return ((NodeMessage.Declined)NodeFrames.FromWire(frame)).Cause;
    }
}
