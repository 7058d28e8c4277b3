namespace DemoFl.Trees;

/// <summary>
/// Order-preserving map from floats to integer keys. The high bits identify the binade (sign and exponent), the rest the mantissa. It gives
/// all parties the same histogram cells without looking at the data.
/// </summary>
internal static class FloatOrder
{
    /// <summary>Mantissa bits.</summary>
    public const int FractionBits = 23;

    /// <summary>Number of binades.</summary>
    public const int Powers = 1 << (32 - FractionBits);

    private const uint Sign = 1u << 31;

    /// <summary>Sort key of a value, which must not be NaN.</summary>
    public static uint PlaceOf(float value)
    {
        // Adding zero normalises -0 to +0.
        uint bits = BitConverter.SingleToUInt32Bits(value + 0f);

        // Sets the sign bit of a positive value and inverts a negative one, without a branch.
        return bits ^ ((uint)((int)bits >> 31) | Sign);
    }

    /// <summary>The float with this sort key.</summary>
    public static float At(uint key) => BitConverter.UInt32BitsToSingle((key & Sign) == 0 ? ~key : key & ~Sign);

    /// <summary>Binade index of a value.</summary>
    public static int PowerOf(float value) => (int)(PlaceOf(value) >> FractionBits);

    /// <summary>A power of two that bounds the magnitude of all non-empty binades; 1 if all are empty.</summary>
    public static double Bound(ReadOnlySpan<long> powers)
    {
        double bound = 0;
        for (int power = 0; power < powers.Length; power++)
        {
            if (powers[power] != 0)
            {
                // The lower half are the negative binades, largest magnitude first.
                int exponent = power >= Powers / 2 ? power - (Powers / 2) : (Powers / 2) - 1 - power;
                bound = Math.Max(bound, Math.ScaleB(1, exponent - 126));
            }
        }

        return bound == 0 ? 1 : bound;
    }
}
