using System.Collections.Immutable;
using System.Numerics;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Coordinator side of the two binning rounds.</summary>
internal static class BinningRounds
{
    /// <summary>Keeps the base probability away from 0 and 1, so that its log-odds are finite.</summary>
    private const double LeastShare = 1e-4;

    /// <summary>Logs the round's result. Returns no parent histograms, since no node is split yet.</summary>
    /// <exception cref="UnusableSumException">There are too few rows.</exception>
    public static ParentSums[] Take(TreeProgress progress, ImmutableArray<NodeId> parties, long[] sum, TreeLogWriter log)
    {
        if (progress.Stage == TreeStage.Spread)
        {
            if (sum.Length == new BinningLayout(progress).AdaptiveLength)
            {
                log.MarkAdaptive();
            }

            log.Add(Spread(progress, parties, sum));
        }
        else
        {
            Cut(progress, sum, log);
        }

        return [];
    }

    /// <summary>Derives the second round's grids from the counts per binade.</summary>
    private static SpreadRecord Spread(TreeProgress progress, ImmutableArray<NodeId> parties, long[] sum)
    {
        var layout = new BinningLayout(progress);
        if (sum[0] < 2L * progress.Settings.MinRows)
        {
            throw new UnusableSumException(
                $"all parties have {sum[0]} rows together, but a split needs at least {2 * progress.Settings.MinRows}"
            );
        }

        return new SpreadRecord(
            parties,
            BitOperations.Log2((ulong)sum[0]) + 1,
            progress.Task.Objective.IsRegression ? FloatOrder.Bound(sum.AsSpan(layout.Target, FloatOrder.Powers)) : 1,
            [
                .. progress.Features.Select(
                    (feature, i) => feature.HasLevels ? null : QuantileGrid.BitsOf(sum.AsSpan(layout[i], FloatOrder.Powers))
                ),
            ]
        );
    }

    /// <summary>Computes the bin edges and the base score.</summary>
    private static void Cut(TreeProgress progress, long[] sum, TreeLogWriter log)
    {
        var (layout, objective) = (new BinningLayout(progress), progress.Task.Objective);
        float[][] edges =
        [
            .. progress.Features.Select(
                (_, i) => progress.Grids[i] is { } grid ? grid.Cuts(sum.AsSpan(layout[i], grid.Length), progress.Settings.Bins - 1) : []
            ),
        ];
        log.AddBinEdges((float)Base(objective, sum.AsSpan(layout.Target), sum[0], progress.TargetUnit), edges);
    }

    private static double Base(Objective objective, ReadOnlySpan<long> target, long rows, double unit)
    {
        if (objective.IsRegression)
        {
            double mean = target[0] / (double)(1 << GradientUnits.Bits) * unit / rows;
            return objective.Loss == LossKind.Poisson ? Math.Max(mean, LeastShare * unit) : mean;
        }

        if (objective.Outputs > 2)
        {
            return 0.5;
        }

        double no = target[0],
            yes = target[1];
        if (!objective.ClassWeights.IsDefaultOrEmpty)
        {
            (no, yes) = (no * objective.ClassWeights[0], yes * objective.ClassWeights[1]);
        }

        return Math.Clamp(yes / (yes + no), LeastShare, 1 - LeastShare);
    }
}
