using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Coordinator.Rounds;

/// <summary>Checks a revealed sum for accidents, such as a flipped bit or a wrong seed, before its task sees it.</summary>
/// <param name="order">The round request.</param>
/// <param name="isBuiltIn">Whether the task is one of ours. A program's own task may use the counters.</param>
/// <param name="warn">Tells the analyst of a failed check.</param>
internal sealed class SumCheck(RoundOrder order, bool isBuiltIn, Action<Diagnostic> warn)
{
    private const string Remedy = "if that recurs, test the memory of the nodes and the server";

    /// <summary>The sum without its checksum.</summary>
    /// <exception cref="UnusableSumException">The sum is corrupt.</exception>
    public RoundSum Verified(RoundSum sum)
    {
        if (sum is not { Vector: { } vector, Lanes: { } lanes })
        {
            return order.HasChecksum ? sum with { Answers = [.. sum.Answers.Select(Verified)] } : sum;
        }

        if (!order.HasChecksum)
        {
            // Masks that do not cancel leave random words here.
            bool hasUnusedCounters = isBuiltIn && order.Handler() is not null;
            return hasUnusedCounters && lanes.Bytes.ContainsAnyExcept<byte>(0) ? throw Failure("the sum's masks do not cancel") : sum;
        }

        if (!SumChecksum.Matches(vector.Ring, vector.Length, vector.Read, lanes.Bytes))
        {
            throw Failure("the sum does not match its checksum");
        }

        var counters = new RingVector(RingWidth.Bits64, order.LaneCount);
        counters.AddAt(0, SumChecksum.CountersIn(lanes.Bytes));
        return sum with { Lanes = counters };
    }

    /// <summary>Float32 answers are not added in a ring, so each is checked alone, as 32-bit words.</summary>
    private IOpenAnswer Verified(IOpenAnswer answer) =>
        SumChecksum.Matches(RingWidth.Bits32, order.Length, answer.ReadChunks, answer.Lanes)
            ? new IntactAnswer(answer)
            : new CorruptAnswer(Failure("an update does not match its checksum"));

    private UnusableSumException Failure(string finding)
    {
        warn(TrainingCodes.SumCorrupt.Of($"in {order.InWords()} {finding}, so it was not used; {Remedy}"));
        return new UnusableSumException($"{finding}; {Remedy}");
    }

    private sealed class IntactAnswer(IOpenAnswer sent) : IOpenAnswer
    {
        public ReadOnlySpan<byte> Lanes => SumChecksum.CountersIn(sent.Lanes);

        public void Read(Action<int, ReadOnlySpan<byte>> take) => sent.Read(take);

        public void ReadChunks(Action<long, ReadOnlySpan<byte>> take) => sent.ReadChunks(take);
    }
}
