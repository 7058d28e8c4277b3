using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Sharing;

/// <summary>
/// The largest absolute value in a tensor's update. It is aggregated only after rounding up to a power of two, because a sum of exact
/// maxima could reveal a party's update of a scalar. The power is one bit in a fixed-point number of <see cref="Words"/> counters.
/// </summary>
internal static class Magnitude
{
    public const int Words = 4;
    public const int MinExponent = -96;
    public const int MaxExponent = MinExponent + (Words * WordBits) - 1;

    /// <summary>Leaves room in a counter for the carries of 2^16 parties.</summary>
    private const int WordBits = 48;

    /// <summary>max|after - before|; NaN if any difference is. An empty <paramref name="before"/> stands for zeros.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static float OfDifference(ReadOnlySpan<float> before, ReadOnlySpan<float> after)
    {
        // Non-negative floats order like their bits, with NaN above infinity.
        var origins = MemoryMarshal.Cast<float, Vector<float>>(before);
        var values = MemoryMarshal.Cast<float, Vector<float>>(after);
        var maxima = Vector<int>.Zero;
        for (int i = 0; i < values.Length; i++)
        {
            maxima = Vector.Max(maxima, Vector.AsVectorInt32(Vector.Abs(origins.IsEmpty ? values[i] : values[i] - origins[i])));
        }

        int largest = 0;
        for (int i = 0; i < Vector<int>.Count; i++)
        {
            largest = Math.Max(largest, maxima[i]);
        }

        for (int i = values.Length * Vector<float>.Count; i < after.Length; i++)
        {
            largest = Math.Max(largest, BitConverter.SingleToInt32Bits(Math.Abs(before.IsEmpty ? after[i] : after[i] - before[i])));
        }

        return BitConverter.Int32BitsToSingle(largest);
    }

    /// <summary>Writes a magnitude of 0 to 2^<see cref="MaxExponent"/> into zeroed counters.</summary>
    public static void Write(double magnitude, RingVector lanes, int first)
    {
        if (magnitude > 0)
        {
            int exponent = Math.Max(MinExponent, Math.ILogB(Math.BitDecrement(magnitude)) + 1);
            var (word, bit) = Math.DivRem(exponent - MinExponent, WordBits);
            lanes.SetAt(first + word, 1L << bit);
        }
    }

    /// <exception cref="InvalidDataException">So many parties cannot have produced the sum.</exception>
    public static double ReadSum(RingVector lanes, int first, int parties)
    {
        double sum = 0;
        for (int word = 0; word < Words; word++)
        {
            ulong value = (ulong)lanes.SignedAt(first + word);
            sum +=
                value <= (ulong)parties << (WordBits - 1)
                    ? Math.ScaleB(value, MinExponent + (word * WordBits))
                    : throw new InvalidDataException("A sum of magnitudes is out of range: the shares do not belong together.");
        }

        return sum;
    }
}
