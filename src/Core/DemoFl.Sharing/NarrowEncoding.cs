using System.Globalization;
using System.Runtime.InteropServices;

namespace DemoFl.Sharing;

/// <summary>
/// Quantises vectors to 8- or 16-bit ring elements after a <see cref="Rotation"/>. The ring's range is divided equally among the parties,
/// so the sum of their vectors cannot overflow. Immutable and thread-safe.
/// </summary>
internal sealed record NarrowEncoding
{
    private const double RandomRange = 1UL << 32;

    /// <summary>Validates and creates a round's encoding.</summary>
    /// <param name="ring">k: 8 or 16 bits.</param>
    /// <param name="maxParties">n_max: 1 to <see cref="MostParties"/>.</param>
    /// <param name="clip">c, the largest value, above 0.</param>
    /// <exception cref="ArgumentException">A value is out of range; the message names it and the range.</exception>
    public NarrowEncoding(RingWidth ring, int maxParties, double clip)
    {
        if (ring is not (RingWidth.Bits8 or RingWidth.Bits16))
            throw new ArgumentException($"Ring width k = {(int)ring} must be 8 or 16 bits.", nameof(ring));
        if (maxParties < 1 || maxParties > MostParties(ring))
            throw new ArgumentException(
                $"n_max = {maxParties} parties must be in [1, {MostParties(ring)}] for {(int)ring} bits.",
                nameof(maxParties)
            );
        if (!(clip > 0 && double.IsFinite(clip)))
            throw new ArgumentException($"Clip range c = {clip.ToString(CultureInfo.InvariantCulture)} must be above 0.", nameof(clip));
        Ring = ring;
        Clip = clip;
        MaxUnits = RangeOf(ring) / maxParties;
    }

    /// <summary>The ring width k.</summary>
    public RingWidth Ring { get; }

    /// <summary>c: values are clipped to [-c, c].</summary>
    public double Clip { get; }

    /// <summary>(2^(k-1) - 1) / n_max, the largest magnitude that one party encodes.</summary>
    public int MaxUnits { get; }

    /// <summary>The quantisation step, c / <see cref="MaxUnits"/>.</summary>
    public double Unit => Clip / MaxUnits;

    /// <summary>The largest party count that leaves each party the values -1, 0 and 1.</summary>
    public static int MostParties(RingWidth ring) => RangeOf(ring);

    /// <summary>Generates uniform dither of ± half a unit. Adding it before rounding makes the quantisation unbiased.</summary>
    /// <param name="rounding">Source of the random bits.</param>
    /// <param name="values">Receives the dither.</param>
    public void Dither(IRoundingSource rounding, Span<float> values)
    {
        rounding.Fill(MemoryMarshal.AsBytes(values));
        var bits = MemoryMarshal.Cast<float, uint>(values);
        for (var i = 0; i < values.Length; i++)
            values[i] = (float)(((bits[i] + 0.5) / RandomRange) - 0.5) * (float)Unit;
    }

    /// <summary>Encodes values, each rounded to the nearest unit.</summary>
    /// <param name="values">Finite values. Overwritten with the quantisation residuals, clamped to [-c, c].</param>
    /// <param name="target">Receives as many words of k bits.</param>
    /// <returns>The number of clipped values.</returns>
    /// <exception cref="ArgumentException">The target has another ring or length.</exception>
    public long Encode(Span<float> values, RingVector target)
    {
        RequireShape(target, values.Length);
        double unit = Unit;
        long clipped = 0;
        for (var i = 0; i < values.Length; i++)
        {
            var nearest = Math.Round(values[i] / unit);
            var units = Math.Clamp(nearest, -MaxUnits, MaxUnits);
            target.SetAt(i, (long)units);
            clipped += units == nearest ? 0 : 1;

            // An unclamped residual would accumulate while updates exceed the clip, and keep moving the model long afterwards.
            values[i] = (float)Math.Clamp(values[i] - (units * unit), -Clip, Clip);
        }

        return clipped;
    }

    /// <summary>Decodes a sum and scales it.</summary>
    /// <param name="sum">The sum of at most n_max encoded vectors.</param>
    /// <param name="factor">The multiplier for each value.</param>
    /// <param name="values">Receives the decoded values.</param>
    /// <exception cref="ArgumentException">The sum has another ring or length.</exception>
    public void Decode(RingVector sum, double factor, Span<float> values)
    {
        RequireShape(sum, values.Length);
        var step = Unit * factor;
        for (var i = 0; i < values.Length; i++)
            values[i] = (float)(RingWords.ReadSigned(Ring, sum.Bytes, i) * step);
    }

    private static int RangeOf(RingWidth ring) => (1 << ((int)ring - 1)) - 1;

    private void RequireShape(RingVector vector, int length)
    {
        if (vector.Ring != Ring || vector.Length != length)
            throw new ArgumentException(
                $"A vector of {vector.Length} words of {(int)vector.Ring} bits must be {length} words of {(int)Ring} bits.",
                nameof(vector)
            );
    }
}
