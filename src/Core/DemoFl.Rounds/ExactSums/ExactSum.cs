using System.Numerics;
using System.Runtime.InteropServices;
using DemoFl.Learning;

namespace DemoFl.Rounds;

/// <summary>
/// A high-precision accumulator for secure aggregation, exact for integers. Each party sums locally in double-double arithmetic, then
/// encodes the result in fixed point, split into words with headroom for all parties' carries.
/// </summary>
internal struct ExactSum
{
    /// <summary>The length of an encoded sum in 64-bit words.</summary>
    public const int Words = 6;

    /// <summary>Sums go up to 2^159, in steps of 2^-128.</summary>
    private const int FractionBits = 128;

    /// <summary>Keeps a word's sum below 2^63 at the maximum of 25,000 parties per round. Guarantee P4 names the words' units.</summary>
    private const int WordBits = 48;

    private static readonly BigInteger Limit = BigInteger.One << (Words * WordBits);

    private double _high,
        _low;

    /// <summary>Adds a number.</summary>
    public void Add(double value)
    {
        double sum = _high + value,
            back = sum - _high;
        _low += (_high - (sum - back)) + (value - back);
        _high = sum;
    }

    /// <summary>Adds a product, without rounding it first.</summary>
    public void AddProduct(double one, double other)
    {
        double product = one * other;
        Add(product);
        _low += Math.FusedMultiplyAdd(one, other, -product);
    }

    /// <summary>Adds the dot product of two vectors at the same precision, using SIMD.</summary>
    public void AddProducts(ReadOnlySpan<double> ones, ReadOnlySpan<double> others)
    {
        var left = MemoryMarshal.Cast<double, Vector<double>>(ones);
        var right = MemoryMarshal.Cast<double, Vector<double>>(others);
        var high = Vector<double>.Zero;
        var low = Vector<double>.Zero;
        var high2 = Vector<double>.Zero;
        var low2 = Vector<double>.Zero;
        int i = 0;
        for (; i + 1 < left.Length && i + 1 < right.Length; i += 2)
        {
            AddProduct(left[i], right[i], ref high, ref low);
            AddProduct(left[i + 1], right[i + 1], ref high2, ref low2);
        }

        for (int lane = 0; lane < Vector<double>.Count; lane++)
        {
            Add(high[lane]);
            Add(high2[lane]);
            _low += low[lane] + low2[lane];
        }

        for (i *= Vector<double>.Count; i < ones.Length; i++)
        {
            AddProduct(ones[i], others[i]);
        }
    }

    /// <summary>Encodes the sum as fixed-point words.</summary>
    /// <exception cref="NoAnswerException">The sum is outside the fixed-point range.</exception>
    public readonly void Write(Span<long> words)
    {
        var value = Fixed(_high) + Fixed(_low);
        var rest = BigInteger.Abs(value);
        if (rest >= Limit)
        {
            throw new NoAnswerException("a column has numbers that are too large to be summed; give it another unit, or leave it out");
        }

        for (int i = 0; i < Words; i++)
        {
            long word = (long)(rest & ((1L << WordBits) - 1));
            words[i] = value.Sign < 0 ? -word : word;
            rest >>= WordBits;
        }
    }

    /// <summary>Decodes the aggregate, in units of 2^-128.</summary>
    internal static BigInteger Read(ReadOnlySpan<long> words)
    {
        var sum = BigInteger.Zero;
        for (int i = Words - 1; i >= 0; i--)
        {
            sum = (sum << WordBits) + words[i];
        }

        return sum;
    }

    /// <summary>Divides two big integers, giving a double accurate to one ulp.</summary>
    internal static double Ratio(BigInteger numerator, BigInteger denominator)
    {
        // A quotient of 64 bits is more precise than a double can represent.
        int shift = Math.Max(0, 64 + (int)(denominator.GetBitLength() - BigInteger.Abs(numerator).GetBitLength()));
        return Math.ScaleB((double)((numerator << shift) / denominator), -shift);
    }

    /// <summary>Converts an integer to fixed point.</summary>
    internal static BigInteger Whole(long number) => (BigInteger)number << FractionBits;

    private static void AddProduct(Vector<double> one, Vector<double> other, ref Vector<double> high, ref Vector<double> low)
    {
        var product = one * other;
        Vector<double> sum = high + product,
            back = sum - high;
        low += (high - (sum - back)) + (product - back) + Vector.FusedMultiplyAdd(one, other, -product);
        high = sum;
    }

    private static BigInteger Fixed(double value)
    {
        if (!double.IsFinite(value))
        {
            return Limit;
        }

        // Split the double into its 53-bit significand and its exponent.
        int exponent = value == 0 ? 0 : Math.ILogB(value) - 52;
        var significand = (BigInteger)Math.ScaleB(value, -exponent);
        int shift = exponent + FractionBits;
        return shift >= 0 ? significand << shift : significand >> -shift;
    }
}
