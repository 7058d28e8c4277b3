using System.Numerics;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>
/// Fixed-point scales of gradients and Hessians, derived from public values. Integer sums do not depend on how rows are partitioned. The
/// row count is packed into the Hessian's low bits.
/// </summary>
internal sealed class GradientUnits
{
    /// <summary>Clipping bound of a gradient, in gradient units.</summary>
    public const double Most = 4;

    /// <summary>Minimum fractional bits for a usable Hessian.</summary>
    private const int FewestBits = 8;

    /// <summary>Maximum fractional bits of a gradient. Offset or heavy-tailed targets need all that the row count leaves.</summary>
    private const int MostBits = 48;

    private readonly int _countBits;
    private readonly double _fromGradient,
        _fromHessian;

    /// <param name="objective">The learning objective.</param>
    /// <param name="countBits">Bit length of the total row count.</param>
    /// <param name="target">A power of two that bounds the target's magnitude; 1 for classification.</param>
    /// <param name="rowWeight">The largest weight of a row.</param>
    /// <exception cref="InvalidDataException">There are too many rows for exact sums.</exception>
    public GradientUnits(Objective objective, int countBits, double target, double rowWeight = 1)
    {
        double classWeight = objective.ClassWeights.IsDefaultOrEmpty
            ? 1
            : BitOperations.RoundUpToPowerOf2((uint)Math.Ceiling(objective.ClassWeights.Max()));
        RowWeight = Math.Pow(2, Math.Ceiling(Math.Log2(rowWeight)));
        double weight = classWeight * RowWeight;
        _countBits = countBits;
        Bits = Math.Min(MostBits, 60 - _countBits);
        HessianBits = Math.Min(Bits, 60 - (2 * _countBits));
        if (HessianBits < FewestBits)
        {
            throw new InvalidDataException(
                $"There are more than {1L << (countBits - 1)} rows, which is too many for exact gradient sums. Use a sample of them."
            );
        }

        Gradient = target * weight;
        ToGradient = (1L << Bits) / Gradient;
        ToHessian = (1L << HessianBits) / (objective.Loss == LossKind.Poisson ? Gradient : weight);

        // The scales are powers of two, so their reciprocals are exact.
        _fromGradient = 1 / ToGradient;
        _fromHessian = 1 / ToHessian;
    }

    /// <summary>A power of two that bounds the rows' weights.</summary>
    public double RowWeight { get; }

    /// <summary>The gradient unit: the product of the bounds of the target, the class weights and the row weights.</summary>
    public double Gradient { get; }

    /// <summary>A lower bound on the row count, within a factor of two.</summary>
    public long LeastRows => 1L << (_countBits - 1);

    /// <summary>Fractional bits of a gradient.</summary>
    public int Bits { get; }

    /// <summary>Fractional bits of a Hessian.</summary>
    public int HessianBits { get; }

    /// <summary>Factor that converts a gradient to fixed point.</summary>
    public double ToGradient { get; }

    /// <summary>Factor that converts a Hessian to fixed point.</summary>
    public double ToHessian { get; }

    /// <summary>Factor that converts a row's weight to fixed point.</summary>
    public double ToWeight => (1L << Bits) / RowWeight;

    /// <summary>Packs one row's Hessian with a row count of 1.</summary>
    public long Pack(double hessian) => ((long)Math.Round(hessian * ToHessian) << _countBits) + 1;

    /// <summary>A packed row with a count of 0. Its Hessian is at least one step, because a sum of 0 means an empty bin.</summary>
    public long Uncounted(long packed) => Math.Max(packed - 1, 1L << _countBits);

    /// <summary>Row count of a packed sum.</summary>
    public long RowsOf(long packed) => packed & ((1L << _countBits) - 1);

    /// <summary>Hessian total of a packed sum.</summary>
    public double HessianOf(long packed) => (packed >> _countBits) * _fromHessian;

    /// <summary>Decodes a fixed-point gradient sum.</summary>
    public double GradientOf(long sum) => sum * _fromGradient;
}
