namespace DemoFl.Analytics;

/// <summary>Power-of-two bins on both sides of zero, which need no prior knowledge of a column's range.</summary>
internal static class PowerOfTwoBins
{
    /// <summary>The exponent range: from about a millionth to beyond Unix time in nanoseconds.</summary>
    private const int Lowest = -20,
        Highest = 62;

    private const int Side = Highest - Lowest + 1;

    /// <summary>The number of bins.</summary>
    public const int Count = (2 * Side) + 1;

    /// <summary>The index of a value's bin.</summary>
    public static int PlaceOf(double value)
    {
        // The exponent bits, without the sign. Subnormal values fall into the bin around zero.
        int exponent = (int)((BitConverter.DoubleToUInt64Bits(value) >> 52) & 0x7FF) - 1023;
        int size = Math.Clamp(exponent - Lowest + 1, 0, Side);
        return value < 0 ? Side - size : Side + size;
    }

    /// <summary>A bin's lower edge.</summary>
    public static double From(int cell) => cell > Side ? To(cell - 1) : -To(MirrorOf(cell));

    /// <summary>A bin's upper edge.</summary>
    public static double To(int cell) => cell >= Side ? Math.ScaleB(1, cell - Side + Lowest) : -From(MirrorOf(cell));

    /// <summary>The bin of the same magnitudes on the other side of zero.</summary>
    private static int MirrorOf(int cell) => (2 * Side) - cell;
}
