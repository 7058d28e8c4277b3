using System.Collections.Immutable;
using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>An unmasked update in fixed point, so that aggregation rules give the same result on any processor.</summary>
/// <param name="Vector">The update in units of <see cref="Unit"/>.</param>
/// <param name="Lanes">The party's counters.</param>
internal sealed record OpenUpdate(ImmutableArray<long> Vector, Lanes Lanes)
{
    /// <summary>The fixed-point resolution, 2^-32.</summary>
    public const double Unit = 1.0 / (1L << 32);

    /// <summary>The maximum magnitude in fixed point, which represents 65,536.</summary>
    private const long MaxMagnitude = 1L << 48;

    /// <summary>The cap on a value's change.</summary>
    internal const double MaxChange = MaxMagnitude * Unit;

    /// <summary>Decodes an answer; null if it is corrupt, or has a non-finite value or impossible counters.</summary>
    internal static OpenUpdate? Read(IOpenAnswer answer, RoundSpec round)
    {
        if (answer is CorruptAnswer)
        {
            return null;
        }

        var words = new RingVector(RingWidth.Bits64, round.LaneCount);
        words.AddAt(0, answer.Lanes);
        if (TryRead(words) is not { } lanes || lanes.SampleCount > round.Encoding.MaxSampleCount || lanes.Correct > lanes.Evaluated)
        {
            return null;
        }

        var vector = new long[round.Length];
        bool isFinite = true;
        answer.ReadChunks(
            (offset, bytes) =>
            {
                var values = MemoryMarshal.Cast<byte, float>(bytes);
                for (int i = 0; i < values.Length; i++)
                {
                    isFinite &= float.IsFinite(values[i]);
                    vector[(offset / sizeof(float)) + i] = InUnits(values[i]);
                }
            }
        );
        return isFinite ? new OpenUpdate(ImmutableCollectionsMarshal.AsImmutableArray(vector), lanes) : null;
    }

    /// <summary>Encodes an update whose values are all finite.</summary>
    internal static OpenUpdate Of(float[] change, Lanes lanes) =>
        new(ImmutableCollectionsMarshal.AsImmutableArray(Array.ConvertAll(change, value => InUnits(value))), lanes);

    /// <summary>Converts a parameter change to fixed point, with clamping.</summary>
    internal static long InUnits(double change) => (long)Math.Clamp(Math.Round(change / Unit), -MaxMagnitude, MaxMagnitude);

    private static Lanes? TryRead(RingVector words)
    {
        try
        {
            return Lanes.FromTotals(words);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
