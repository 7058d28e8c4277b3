using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>
/// Sort keys that resolve more than float32: the <see cref="FloatOrder"/> key of the nearest float, then <see cref="ExtraBits"/> bits of
/// the rounding residual. A column such as 1e9 + x has all of its information in those bits.
/// </summary>
internal static class FineOrder
{
    public const int ExtraBits = 24;

    /// <summary>Smaller magnitudes keep no residual, which saves memory: float32 resolves 0.00002 there.</summary>
    public const float LeastExtended = 256;

    private const long Steps = 1L << ExtraBits;

    /// <summary>A value minus its nearest float; 0 where that is not kept, or is the rounding error of a unit conversion.</summary>
    public static float ResidualOf(double value) =>
        IsExtended((float)value) && !Rounding.AreEqual(value, (float)value) ? (float)(value - (float)value) : 0;

    public static ulong KeyOf(float value, float residual)
    {
        ulong key = (ulong)FloatOrder.PlaceOf(value) << ExtraBits;
        if (!IsExtended(value))
        {
            return key;
        }

        // The residual lies within half a spacing on either side of the float.
        long step = (long)(((residual / SpacingAt(value)) + 0.5) * Steps);
        return key + (ulong)Math.Clamp(step, 0, Steps - 1);
    }

    /// <summary>The float to which the values with this key round.</summary>
    public static float FloatAt(ulong key) => FloatOrder.At((uint)(key >> ExtraBits));

    /// <summary>The lowest value with this key.</summary>
    public static double At(ulong key)
    {
        float value = FloatAt(key);
        if (!IsExtended(value))
        {
            return value;
        }

        double spacings = ((double)(key % Steps) / Steps) - 0.5;
        return value + (spacings * SpacingAt(value));
    }

    /// <summary>Log2 of the narrowest useful cell at a key. A narrower one could not separate two values of the column.</summary>
    public static int FinestBits(ulong key, bool isInteger)
    {
        float value = FloatAt(key);
        if (!float.IsNormal(value))
        {
            return int.MaxValue;
        }

        if (isInteger)
        {
            return Math.Max(0, ExtraBits + FloatOrder.FractionBits - MathF.ILogB(value));
        }

        if (IsExtended(value))
        {
            return 0;
        }

        return ExtraBits;
    }

    /// <summary>The origin for values in a range: its start if it has fewer than about 1,000 floats, and otherwise 0.</summary>
    public static double OriginOf(double from, double to) =>
        from < to && to - from < Math.Abs(from) / (1 << 14) && IsExtended((float)from) ? from : 0;

    private static bool IsExtended(float value) => Math.Abs(value) is >= LeastExtended and <= float.MaxValue;

    private static double SpacingAt(float value) => Math.ScaleB(1, MathF.ILogB(value) - FloatOrder.FractionBits);
}
