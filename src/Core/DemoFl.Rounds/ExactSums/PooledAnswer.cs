using System.Buffers;
using System.Runtime.InteropServices;
using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>
/// Like an <see cref="ExactAnswer"/>, but filled in place in a pooled array, which a simulation adds to the sum without a copy. New arrays
/// for each party and tree level would cost more than the histograms in them.
/// </summary>
internal sealed class PooledAnswer : PartyAnswer
{
    /// <summary>The pool rounds a length up to a power of two, which would waste too much of a longer answer's memory.</summary>
    private const int MaxPooledLength = 1 << 21;

    /// <summary>Creates so many zeros.</summary>
    public PooledAnswer(int length)
    {
        long[] array = length <= MaxPooledLength ? ArrayPool<long>.Shared.Rent(length) : GC.AllocateUninitializedArray<long>(length);
        Values = new ArraySegment<long>(array, 0, length);
        Values.AsSpan().Clear();
    }

    /// <summary>Empty after <see cref="MoveInto"/>.</summary>
    public ArraySegment<long> Values { get; private set; }

    /// <inheritdoc/>
    public override void Write(RingVector vector, RingVector lanes) => MoveInto(vector);

    /// <summary>Adds the values to a vector of their shape, and gives up their array.</summary>
    public void MoveInto(RingVector sum)
    {
        if (sum.Ring != RingWidth.Bits64 || sum.Length != Values.Count)
        {
            throw new ArgumentException($"{Values.Count} integers of 64 bits do not fit {sum.Length} of {(int)sum.Ring}.", nameof(sum));
        }

        sum.AddAt(0, MemoryMarshal.AsBytes(Values.AsSpan()));
        if (Values.Count <= MaxPooledLength)
        {
            ArrayPool<long>.Shared.Return(Values.Array!);
        }

        Values = ArraySegment<long>.Empty;
    }
}
