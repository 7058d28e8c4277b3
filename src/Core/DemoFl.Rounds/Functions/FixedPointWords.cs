using System.Numerics;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// The fixed-point form of a site function's floats. A number is split into signed words, each with headroom for the carries of all
/// sites, so their sum is exact. The only errors are one rounding to the step at each site, and one of the total to a double.
/// </summary>
internal sealed class FixedPointWords
{
    /// <summary>A result with more numbers takes 16 bytes for each, and a smaller one 48.</summary>
    public const int MaxSmallResult = 16_384;

    /// <summary>A number below 2^30 steps can lose more than 1e-9 of its value.</summary>
    private const int PreciseBits = 30;

    private readonly int _wordBits;
    private readonly int _fractionBits;
    private readonly double[] _units;

    /// <param name="numbers">The size of the whole result.</param>
    /// <param name="sites">The number of sites in the sum.</param>
    public FixedPointWords(long numbers, int sites)
    {
        int headroom = BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)sites));
        _wordBits = 63 - Math.Max(1, headroom);
        _fractionBits = numbers <= MaxSmallResult ? 160 : 72;
        Words = WordsFor(numbers);
        _units = [.. Enumerable.Range(0, Words).Select(word => Math.ScaleB(1, (word * _wordBits) - _fractionBits))];
        Limit = Math.ScaleB(1, (Words * _wordBits) - _fractionBits);
        PreciseFrom = Math.ScaleB(1, PreciseBits - _fractionBits);
    }

    public int Words { get; }

    /// <summary>The resolution: 2^-160 for a small result, and 2^-72 for a large one.</summary>
    public double Step => _units[0];

    /// <summary>A site's float must be smaller than this in magnitude.</summary>
    public double Limit { get; }

    /// <summary>The same for an integer, which takes one word.</summary>
    public long IntegerLimit => 1L << _wordBits;

    /// <summary>The magnitude from which rounding to the step changes a number by less than 1e-9 of itself.</summary>
    public double PreciseFrom { get; }

    public static int WordsFor(long numbers) => numbers <= MaxSmallResult ? 6 : 2;

    /// <summary>Writes a finite number below <see cref="Limit"/>, and returns whether it has lost precision.</summary>
    public bool Write(double number, Span<long> words)
    {
        // Each subtraction only removes leading bits, so it is exact.
        double rest = number;
        for (int word = Words - 1; word > 0; word--)
        {
            double digit = Math.Truncate(rest / _units[word]);
            words[word] = (long)digit;
            rest -= digit * _units[word];
        }

        double steps = Math.Round(rest / Step);
        words[0] = (long)steps;
        return Math.Abs(number) < PreciseFrom && steps * Step != rest;
    }

    /// <summary>The double that is nearest to a sum of such words.</summary>
    public double Read(ReadOnlySpan<long> words)
    {
        if (words is [var low, var high])
        {
            // This case is large results', and allocates nothing.
            return Nearest(((Int128)high << _wordBits) + low);
        }

        var total = BigInteger.Zero;
        for (int word = Words - 1; word >= 0; word--)
        {
            total = (total << _wordBits) + words[word];
        }

        return Nearest(total);
    }

    /// <summary>Keeps 62 bits and marks any others in the last one, so that the conversion of a long rounds as the whole would.</summary>
    private double Nearest<T>(T total)
        where T : IBinaryInteger<T>, ISignedNumber<T>
    {
        var magnitude = T.Abs(total);
        int dropped = Math.Max(0, int.CreateTruncating(T.Log2(magnitude)) - 61);
        var kept = magnitude >> dropped;
        long sticky = kept << dropped == magnitude ? 0 : 1;
        double nearest = Math.ScaleB(long.CreateTruncating(kept) | sticky, dropped - _fractionBits);
        return T.IsNegative(total) ? -nearest : nearest;
    }
}
