using System.Runtime.CompilerServices;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Computes a row's fixed-point gradient and Hessian of the loss with respect to its margins.</summary>
internal sealed class Gradients(Objective objective, GradientUnits units)
{
    /// <summary>Inflates Poisson Hessians so that early trees do not overshoot, as in XGBoost.</summary>
    private static readonly double PoissonHessianFactor = Exponential.Of(MaxPoissonStep);

    /// <summary>Largest change of the log count per tree (XGBoost's max_delta_step).</summary>
    public const double MaxPoissonStep = 0.7;

    /// <summary>Writes the rows' gradient pairs.</summary>
    /// <param name="rows">Row indices.</param>
    /// <param name="margins">Current margins, by row, then output.</param>
    /// <param name="targets">Class indices or regression targets.</param>
    /// <param name="weights">The rows' weights; empty if all are 1.</param>
    /// <param name="pairs">Per output, receives gradients and packed Hessians, interleaved.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Write(ReadOnlySpan<int> rows, ReadOnlySpan<float> margins, ReadOnlySpan<float> targets, float[] weights, long[][] pairs)
    {
        int outputs = pairs.Length;
        long[] own = new long[2 * outputs];
        foreach (int row in rows)
        {
            Write(margins.Slice(row * outputs, outputs), targets[row], weights is [] ? 1 : weights[row], own);
            for (int output = 0; output < outputs; output++)
            {
                pairs[output][2 * row] = own[2 * output];
                pairs[output][(2 * row) + 1] = own[(2 * output) + 1];
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Write(ReadOnlySpan<float> margins, float target, double weight, Span<long> pairs)
    {
        if (objective.Outputs == 2)
        {
            double p = 1 / (1 + Exponential.Of(-margins[0]));
            Put(pairs, p - target, p * (1 - p), weight * WeightOf(target));
        }
        else if (objective.Loss == LossKind.Squared)
        {
            Put(pairs, margins[0] - target, 1, weight);
        }
        else if (objective.Loss == LossKind.Poisson)
        {
            double most = GradientUnits.Most * units.Gradient / units.RowWeight;
            double expected = Math.Min(Exponential.Of(margins[0]), most / PoissonHessianFactor);
            Put(pairs, expected - target, expected * PoissonHessianFactor, weight);
        }
        else
        {
            WriteClasses(margins, (int)target, weight * WeightOf(target), pairs);
        }
    }

    private void WriteClasses(ReadOnlySpan<float> margins, int label, double weight, Span<long> pairs)
    {
        double largest = margins[0],
            sum = 0;
        foreach (float margin in margins)
        {
            largest = Math.Max(largest, margin);
        }

        Span<double> shares = margins.Length <= 64 ? stackalloc double[margins.Length] : new double[margins.Length];
        for (int i = 0; i < shares.Length; i++)
        {
            shares[i] = Exponential.Of(margins[i] - largest);
            sum += shares[i];
        }

        for (int i = 0; i < shares.Length; i++)
        {
            double p = shares[i] / sum;
            Put(pairs[(2 * i)..], p - (i == label ? 1 : 0), 2 * p * (1 - p), weight);
        }
    }

    private double WeightOf(float label) => objective.ClassWeights.IsDefaultOrEmpty ? 1 : objective.ClassWeights[(int)label];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Put(Span<long> pair, double gradient, double hessian, double weight)
    {
        double most = GradientUnits.Most * units.Gradient;
        pair[0] = (long)Math.Round(Math.Clamp(gradient * weight, -most, most) * units.ToGradient);
        pair[1] = units.Pack(hessian * weight);
    }
}
