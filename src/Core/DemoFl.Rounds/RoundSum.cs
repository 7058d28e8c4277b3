using System.Runtime.InteropServices;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds.Functions;
using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>The aggregate of one round.</summary>
/// <param name="Parties">The number of contributing parties, |B|.</param>
/// <param name="Vector">The exact sum of the answers; null for float32 answers.</param>
/// <param name="Lanes">The exact sum of the counters; null for float32 answers.</param>
/// <param name="Answers">The individual float32 answers, available only in the aggregation mode without privacy.</param>
internal sealed record RoundSum(int Parties, RingVector? Vector, RingVector? Lanes, IReadOnlyList<IOpenAnswer> Answers)
{
    /// <summary>The parties in the sum, B; null if the host does not name them.</summary>
    internal IEnumerable<NodeId>? PartyIds { get; init; }

    /// <summary>The names of the run's parties; null if the host knows none.</summary>
    internal Rounds.IPartyNames? Names { get; init; }

    /// <summary>The driver's call that the round has asked; null in a task that makes its own questions.</summary>
    internal AskedCall? Call { get; init; }

    /// <summary>The sum's values as signed integers, exact as long as it stays within the ring.</summary>
    /// <exception cref="InvalidOperationException">The answers came as float32.</exception>
    public long[] Integers() =>
        Vector switch
        {
            null => throw new InvalidOperationException("The answers are not integers."),
            { Ring: RingWidth.Bits64 } vector when BitConverter.IsLittleEndian && !LargeVectors.IsLarge(vector.Length) => MemoryMarshal
                .Cast<byte, long>(vector.Bytes)
                .ToArray(),
            var vector => [.. Enumerable.Range(0, vector.Length).Select(vector.SignedAt)],
        };
}

/// <summary>A party's unmasked answer.</summary>
internal interface IOpenAnswer
{
    /// <summary>The party's counters.</summary>
    ReadOnlySpan<byte> Lanes { get; }

    /// <summary>Streams the answer in chunks, each with its byte offset. A chunk never splits a value.</summary>
    void Read(Action<int, ReadOnlySpan<byte>> take);

    /// <summary>Like <see cref="Read"/>, for answers that may exceed 2 GiB.</summary>
    void ReadChunks(Action<long, ReadOnlySpan<byte>> take) => Read((offset, bytes) => take(offset, bytes));
}

/// <summary>
/// An answer that has failed its checksum. Reading it aborts the round. A robust aggregation rule leaves it out instead, because one
/// Byzantine party could otherwise stop the run.
/// </summary>
internal sealed class CorruptAnswer(UnusableSumException failure) : IOpenAnswer
{
    public ReadOnlySpan<byte> Lanes => throw failure;

    public void Read(Action<int, ReadOnlySpan<byte>> take) => throw failure;
}
