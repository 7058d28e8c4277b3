using System.Buffers.Binary;
using System.Runtime.InteropServices;
using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>An integer answer that is summed exactly, without weighting, clipping or rounding.</summary>
/// <param name="values">As many values as the round requests, each small enough that the sum over all parties fits 64 bits.</param>
internal sealed class ExactAnswer(IReadOnlyList<long> values) : PartyAnswer
{
    /// <inheritdoc/>
    public override void Write(RingVector vector, RingVector lanes)
    {
        if (vector.Ring != RingWidth.Bits64 || vector.Length != values.Count)
        {
            throw new ArgumentException(
                $"{values.Count} integers of 64 bits do not fit {vector.Length} of {(int)vector.Ring}.",
                nameof(vector)
            );
        }

        if (values is long[] array && BitConverter.IsLittleEndian)
        {
            MemoryMarshal.AsBytes(array.AsSpan()).CopyTo(vector.Bytes);
            return;
        }

        for (int i = 0; i < values.Count; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(vector.Bytes[(i * sizeof(long))..], values[i]);
        }
    }
}
