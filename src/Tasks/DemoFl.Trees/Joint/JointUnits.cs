using System.Numerics;

namespace DemoFl.Trees;

/// <summary>
/// Fixed-point scales of the three-party computation. Cross-multiplied gains need six times the bit length of the row count; the rest of
/// the 190 bits goes to fractional precision.
/// </summary>
internal sealed class JointUnits
{
    /// <summary>Extra fractional bits of gradients over Hessians, because gain depends on a difference of gradient sums.</summary>
    private const int Finer = 4;

    private const int Width = 190;

    /// <param name="rowBits">The row count is below 2^rowBits.</param>
    /// <param name="candidates">Number of split candidates per node.</param>
    /// <exception cref="InvalidDataException">There are too many rows.</exception>
    public JointUnits(int rowBits, int candidates)
    {
        RowBits = rowBits;
        TagBits = BitOperations.Log2((uint)candidates) + 2;
        HessianBits = (Width - (6 * rowBits) - TagBits - 8 - (2 * Finer)) / 6;
        if (HessianBits < 6)
        {
            throw new InvalidDataException(
                $"There may be {1L << rowBits} rows, which is too many for coopetitive trees. Use a sample of them."
            );
        }
    }

    /// <summary>The row count is below 2^RowBits.</summary>
    public int RowBits { get; }

    /// <summary>Upper bound on the row count.</summary>
    public long MostRows => 1L << RowBits;

    /// <summary>Upper bound on a fixed-point Hessian sum; each row adds at most 1.</summary>
    public long MostHessians => 1L << (RowBits + HessianBits);

    /// <summary>Bits of a candidate index, plus one validity bit.</summary>
    public int TagBits { get; }

    /// <summary>Fractional bits of a Hessian.</summary>
    public int HessianBits { get; }

    /// <summary>Fractional bits of a gradient.</summary>
    public int GradientBits => HessianBits + Finer;

    /// <summary>Converts a penalty or bound to Hessian units.</summary>
    public long OfHessian(double value) => (long)Math.Round(value * (1L << HessianBits));

    /// <summary>Converts gamma to gain units (squared gradient over Hessian).</summary>
    public long OfGain(double value)
    {
        double unitsPerGain = Math.Pow(2, (2 * GradientBits) - HessianBits);
        return Math.Max(1, (long)Math.Round(value * unitsPerGain));
    }
}
