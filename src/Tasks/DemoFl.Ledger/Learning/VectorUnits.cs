namespace DemoFl.Ledger;

/// <summary>Fixed-point scales. Parties exchange and compute with integers, so results are identical on every processor.</summary>
internal static class VectorUnits
{
    /// <summary>Scale of gradients. It is far coarser than a double, so floating-point artefacts are not observable.</summary>
    public const double OfGradient = 1 << 20;

    /// <summary>Scale of model parameters.</summary>
    public const double OfParameter = 1L << 32;

    /// <summary>Bound on a coordinate's magnitude, so that the sum over all parties cannot overflow.</summary>
    public const long Most = 1L << 48;

    /// <summary>Encodes a gradient in fixed point.</summary>
    public static long[] Of(ReadOnlySpan<double> gradient)
    {
        long[] vector = new long[gradient.Length];
        for (int i = 0; i < vector.Length; i++)
        {
            vector[i] = (long)Math.Clamp(Math.Round(gradient[i] * OfGradient), -Most, Most);
        }

        return vector;
    }
}
