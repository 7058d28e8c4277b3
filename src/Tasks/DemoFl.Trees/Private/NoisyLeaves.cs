using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// The Gaussian mechanism for one boosting round. A row adds a gradient and a Hessian per output to one leaf. That vector is clipped to
/// half of <see cref="GaussianRounds.Sensitivity"/> in L2 norm and truncated, so the bound holds for any state that the server sends.
/// </summary>
internal sealed class NoisyLeaves
{
    private const double Norm = GaussianRounds.Sensitivity / 2;

    /// <summary>Added to lambda, in standard deviations of the noise. It shrinks the leaves whose sums are mostly noise.</summary>
    private const double Shrinkage = 8;

    /// <summary>Residuals are clipped to this many standard deviations of the target, as in Huber's loss.</summary>
    private const double ResidualClip = 2;

    private readonly Objective _objective;
    private readonly double[]? _weights;
    private readonly double _clip;
    private readonly double _gradientUnit;
    private readonly double _hessianUnit;

    /// <param name="objective">The learning objective.</param>
    /// <param name="target">A numeric target's distribution; null for classification.</param>
    public NoisyLeaves(Objective objective, NoisyHistogram? target)
    {
        // The scales fill the norm. A class's Hessian is small where its gradient is large, so it costs the gradient nothing.
        var (gradient, hessian) = objective.Outputs switch
        {
            1 => (0.95, 0.3),
            2 => (1.0, 3.0),
            _ => (0.7, 1.0),
        };
        _objective = objective;
        _clip = ResidualClip * target?.Moments.Deviation ?? 1;
        _gradientUnit = gradient * Norm / _clip;
        _hessianUnit = hessian * Norm;
        var weights = objective.ClassWeights;
        _weights = weights.IsDefaultOrEmpty ? null : [.. weights.Select(weight => (double)weight / weights.Max())];
    }

    /// <summary>Adds a row to its leaf's sums: a gradient and a Hessian per output.</summary>
    public void Add(ReadOnlySpan<float> margins, float target, Span<long> sums)
    {
        float[] predicted = TreeLoss.Predict(_objective, margins);
        Span<double> row = sums.Length <= 128 ? stackalloc double[sums.Length] : new double[sums.Length];
        double weight = _weights?[(int)target] ?? 1;
        double squares = 0;
        for (int output = 0; output < margins.Length; output++)
        {
            int label = _objective.Outputs == 2 ? 1 : output;
            double p = predicted[label];
            double gradient;
            double hessian;
            if (_objective.IsRegression)
            {
                gradient = Math.Clamp(p - target, -_clip, _clip);
                hessian = 1;
            }
            else
            {
                gradient = p - (label == target ? 1 : 0);
                hessian = (margins.Length == 1 ? 1 : 2) * p * (1 - p);
            }

            gradient = weight * gradient * _gradientUnit;
            hessian = weight * hessian * _hessianUnit;
            row[2 * output] = gradient;
            row[(2 * output) + 1] = hessian;
            squares += (gradient * gradient) + (hessian * hessian);
        }

        // One unit is spared for rounding errors in the norm.
        double scale = Math.Min(1, (Norm - 1) / Math.Sqrt(squares));
        for (int i = 0; i < sums.Length && double.IsFinite(squares); i++)
        {
            sums[i] += (long)(row[i] * scale);
        }
    }

    /// <summary>Builds one output's tree, in level order. Weights, covers and gains all come from the noisy sums.</summary>
    /// <param name="splits">The split of each level.</param>
    /// <param name="sums">The round's aggregate: gradient pairs by leaf, then output.</param>
    /// <param name="output">The output.</param>
    /// <param name="settings">Regularisation and learning rate.</param>
    /// <param name="deviation">The standard deviation of the noise, in ring units.</param>
    public ImmutableArray<TreeNode> Tree(TreeSplit[] splits, long[] sums, int output, TreeSettings settings, double deviation)
    {
        var rules = new LeafRules(_objective, settings with { Lambda = settings.Lambda + (Shrinkage * deviation / Norm) });
        int inner = (1 << splits.Length) - 1;
        var nodes = new TreeNode[(2 * inner) + 1];
        var totals = new (double Gradient, double Hessian)[nodes.Length];
        for (int node = nodes.Length - 1; node >= 0; node--)
        {
            // Covers are positive integers, because SHAP divides by them and needs children to add up to their parent.
            int left = (2 * node) + 1;
            double gradient;
            double hessian;
            if (node < inner)
            {
                gradient = totals[left].Gradient + totals[left + 1].Gradient;
                hessian = totals[left].Hessian + totals[left + 1].Hessian;
            }
            else
            {
                int at = ((node - inner) * (sums.Length >> splits.Length)) + (2 * output);
                gradient = sums[at] / _gradientUnit;
                hessian = Math.Max(1, Math.Round(sums[at + 1] / _hessianUnit));
            }

            totals[node] = (gradient, hessian);
            nodes[node] = new TreeNode((float)(settings.LearningRate * rules.ValueOf(gradient, hessian)), (float)hessian);
            if (node < inner)
            {
                float gain = (float)Math.Clamp(Gain(left) + Gain(left + 1) - Gain(node), 0, float.MaxValue);
                nodes[node] = nodes[node] with { Left = left, Split = splits[int.Log2(node + 1)] with { Gain = gain } };
            }
        }

        return [.. nodes];

        double Gain(int node) => rules.GainOf(totals[node].Gradient, totals[node].Hessian);
    }
}
