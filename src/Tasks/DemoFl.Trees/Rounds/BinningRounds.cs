using System.Collections.Immutable;
using System.Numerics;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Coordinator side of the binning rounds.</summary>
internal static class BinningRounds
{
    /// <summary>Keeps the base probability away from 0 and 1, so that its log-odds are finite.</summary>
    private const double MinBaseShare = 1e-6;

    /// <summary>Logs the round's result. Returns no parent histograms, since no node is split yet.</summary>
    /// <exception cref="UnusableSumException">There are too few rows.</exception>
    public static ParentSums[] Take(TreeProgress progress, ImmutableArray<NodeId> parties, long[] sum, TreeLogWriter log)
    {
        if (progress.Stage == TreeStage.Spread)
        {
            log.Add(Spread(progress, parties, sum));
            log.AddCensus(TargetCensus.Rounded(sum[new BinningLayout(progress).Census]));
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
        long repeats = sum[^1];
        if (sum[0] - repeats < 2L * progress.Settings.MinRows)
        {
            string count = repeats == 0 ? $"{sum[0]} rows" : $"{sum[0] - repeats} persons";
            throw new UnusableSumException(
                $"all parties have {count} together, but a split needs at least {2 * progress.Settings.MinRows}"
            );
        }

        int countBits = BitOperations.Log2((ulong)sum[0]) + 1;
        double targetUnit = progress.Task.Objective.IsRegression ? FloatOrder.Bound(sum.AsSpan(layout.Target, FloatOrder.Powers)) : 1;
        return new SpreadRecord(parties, countBits, targetUnit, [.. progress.Features.Select(GridBits)]);

        byte[]? GridBits(TreeFeature feature, int index) =>
            feature.HasLevels ? null : QuantileGrid.BitsOf(sum.AsSpan(layout[index], FloatOrder.Powers));
    }

    /// <summary>Computes the base score, and each counted feature's bin edges or next grid.</summary>
    private static void Cut(TreeProgress progress, long[] sum, TreeLogWriter log)
    {
        var layout = new BinningLayout(progress);
        var settings = progress.Settings;
        var inputs = new TreeInputs(progress.Task.Schema);
        float start = (float)Base(progress, TotalsOf(progress, layout, sum), sum[0]);
        var cells = progress.Grids.Select((grid, i) => grid?.Occupied(sum.AsSpan(layout[i], grid.Length)));
        var features = cells.Select(
            (own, i) => own is null ? null : new QuantileBins(settings.Bins - 1, settings.MinRows, inputs.IsInteger(i)).After(own)
        );
        log.AddBins(start, features.OfType<FeatureBins>());
    }

    /// <summary>The total weight of the rows, and their weighted sum of the target in its unit. With two classes it is 0 or 1.</summary>
    private static (double Weight, double Target) TotalsOf(TreeProgress progress, BinningLayout layout, long[] sum)
    {
        if (progress.Settings.HasRowWeights)
        {
            return (sum[layout.Weighted], sum[layout.Weighted + 1]);
        }

        if (progress.Task.Objective.IsRegression)
        {
            return (sum[0], sum[layout.Target] / (double)(1L << progress.Units!.Bits));
        }

        return (sum[0], sum[layout.Target + 1]);
    }

    private static double Base(TreeProgress progress, (double Weight, double Target) totals, long rows)
    {
        var objective = progress.Task.Objective;
        double unit = progress.TargetUnit;
        if (totals.Weight <= 0)
        {
            throw UnusableSumException.Refusal("the row weights vanish beside their maximum in the schema. Lower it to the largest one");
        }

        if (objective.IsRegression)
        {
            // The mean of counts is at least half the unit over the rows, unless all are zero.
            double mean = totals.Target * unit / totals.Weight;
            double minCount = MinBaseShare * unit / rows;
            return objective.Loss == LossKind.Poisson ? Math.Max(mean, minCount) : mean;
        }

        if (objective.Outputs > 2)
        {
            return 0.5;
        }

        double no = totals.Weight - totals.Target,
            yes = totals.Target;
        if (!objective.ClassWeights.IsDefaultOrEmpty)
        {
            no *= objective.ClassWeights[0];
            yes *= objective.ClassWeights[1];
        }

        return Math.Clamp(yes / (yes + no), MinBaseShare, 1 - MinBaseShare);
    }
}
