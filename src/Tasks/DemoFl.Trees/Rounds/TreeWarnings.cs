using System.Globalization;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Reporting;

namespace DemoFl.Trees;

/// <summary>Warnings about data that the number formats of trees do not suit. They use only what the server has learned anyway.</summary>
internal static class TreeWarnings
{
    /// <summary>In squared target units. The standard deviation is then below 64 steps of float32.</summary>
    private const double LeastVariance = 1.0 / (1L << 36);

    /// <summary>A typical row's Hessian needs this many fixed-point steps.</summary>
    private const double LeastHessianSteps = 8;

    /// <summary>If leaves span fewer fixed-point steps, rounding costs about 1 % of the explained variance or more.</summary>
    private const double LeastLeafSteps = 8;

    /// <summary>A bias of this share of the leaves' span costs about as much.</summary>
    private const double MaxBiasShare = 0.05;

    /// <summary>The warnings of exact trees, once their bins are final.</summary>
    /// <param name="progress">The state after the last binning round.</param>
    /// <param name="rows">The number of rows.</param>
    /// <param name="target">That round's target statistics.</param>
    /// <exception cref="UnusableSumException">The trees could not predict the target.</exception>
    public static Diagnostic[] AfterBinning(TreeProgress progress, long rows, ReadOnlySpan<long> target)
    {
        RequireSpread(progress, rows, target);
        return Of(Origins(progress.Features, progress.Origins), TooFine(progress), RareEvents(progress));
    }

    /// <summary>The warnings of coopetitive trees after a round.</summary>
    /// <param name="before">The state before it.</param>
    /// <param name="after">The state after it.</param>
    /// <param name="isLast">Whether all trees have grown.</param>
    public static Diagnostic[] OfJoint(JointProgress before, JointProgress after, bool isLast)
    {
        if (after.Trees is not { } trees)
        {
            return [];
        }

        if (before.Trees is null)
        {
            var unresolved = after.Binning.Unresolved.Select(feature => trees.Features[feature].Name);
            return Of(Origins(trees.Features, trees.Origins), FewBins(unresolved));
        }

        return isLast && after.Task.Objective.IsRegression ? Of(LooseTarget(trees)) : [];
    }

    /// <summary>The warnings of private trees, once their histograms are final.</summary>
    public static Diagnostic[] OfPrivate(PrivateProgress progress)
    {
        var features = progress.Columns.Inputs.Features;
        var crowded = progress.Histograms.Where(column => column.Value.HasFewCells);
        return Of(
            Origins(features, progress.Origins),
            FewBins(crowded.Select(column => column.Key == PrivateColumns.Target ? progress.Task.Target.Name : features[column.Key].Name))
        );
    }

    private static Diagnostic[] Of(params IEnumerable<Diagnostic?> found) => [.. found.OfType<Diagnostic>()];

    /// <summary>The harm that a target's bounds have done to finished coopetitive trees, as far as their leaves show it.</summary>
    private static Diagnostic? LooseTarget(TreeProgress trees)
    {
        string target = TextTable.Printable(trees.Task.Target.Name);
        string advice = $"Coopetitive trees scale '{target}' by its minimum and maximum in the schema, so set those close to its values";
        if (trees.Grown.TrueForAll(tree => tree.Length == 1))
        {
            return TrainingCodes.TreeTargetBoundsLoose.Of(trees.Task.Target.Name, $"no tree has a split. {advice}");
        }

        // Before shrinkage, a leaf's weight is about the mean residual of its rows.
        double rate = trees.Settings.LearningRate;
        List<double[]> residuals = [];
        foreach (var tree in trees.Grown)
        {
            var leafNodes = tree.Where(node => node.Split is null);
            residuals.Add([.. leafNodes.Select(leaf => leaf.Value / rate)]);
        }

        double span = residuals.Max(leaves => leaves.Max() - leaves.Min());
        if (span < LeastLeafSteps * JointLevel.Unit * JointScale.Of(trees).Leaf)
        {
            return TrainingCodes.TreeTargetBoundsLoose.Of(trees.Task.Target.Name, $"the leaf weights are coarsely rounded. {advice}");
        }

        // This is positive only if all leaves of the last tree still move the predictions in one direction.
        double[] last = residuals[^1];
        double shared = Math.Max(last.Min(), -last.Max());
        return shared > 0 && shared * (1 - rate) > MaxBiasShare * span
            ? TrainingCodes.TreePredictionsBiased.Of(
                trees.Task.Target.Name,
                $"the predictions of '{target}' are still too {(last[0] > 0 ? "low" : "high")}, because boosting starts midway "
                    + "between its minimum and maximum in the schema. Set those close to its values, or raise rounds or lr"
            )
            : null;
    }

    private static Diagnostic? FewBins(IEnumerable<string> columns) =>
        string.Join(", ", columns.Select(name => $"'{TextTable.Printable(name)}'")) is { Length: > 0 } names
            ? TrainingCodes.TreeBinsCrowded.Of(
                $"too few bins for {names}: many values lie within one bin. Unless they are equal, set the column's minimum and "
                    + "maximum in the schema close to its values, or subtract a constant from it at every site"
            )
            : null;

    private static Diagnostic? Origins(IEnumerable<TreeFeature> features, IEnumerable<double> origins)
    {
        var shifted = features.Zip(origins).Where(column => column.Second != 0);
        string list = string.Join(
            ", ",
            shifted.Select(c => string.Create(CultureInfo.InvariantCulture, $"{c.Second:R} from '{TextTable.Printable(c.First.Name)}'"))
        );
        return list.Length == 0
            ? null
            : TrainingCodes.TreeFeaturesShifted.Of(
                $"XGBoost's float32 cannot hold the thresholds of every column, so the model subtracts {list}. DemoFl and "
                    + "demofl.trees.dmatrix do that for you; subtract it yourself if you pass rows to XGBoost in another way"
            );
    }

    /// <summary>Columns with bins to spare, of which two edges are only one step of <see cref="FineOrder"/> apart.</summary>
    private static Diagnostic? TooFine(TreeProgress progress)
    {
        var columns = Enumerable.Range(0, progress.Cuts.Length).Where(IsTooFine);
        string names = string.Join(", ", columns.Select(f => $"'{TextTable.Printable(progress.Features[f].Name)}'"));
        return names.Length > 0
            ? TrainingCodes.TreeBinsRounded.Of(
                $"too few bins for {names}: the values differ only beyond 14 digits. Subtract a constant from them at every site"
            )
            : null;

        bool IsTooFine(int feature)
        {
            var edges = progress.Cuts[feature];
            double step = Math.ScaleB(Math.Abs(progress.Origins[feature]), -FineOrder.ExtraBits - FloatOrder.FractionBits);
            bool hasSpareBins = 2 * edges.Length < progress.Settings.Bins;
            var gaps = edges.Zip(edges.Skip(1), (lower, upper) => upper - lower);
            return hasSpareBins && gaps.Any(gap => gap < 1.5 * step);
        }
    }

    private static void RequireSpread(TreeProgress progress, long rows, ReadOnlySpan<long> target)
    {
        double scale = (double)(1L << progress.Units!.Bits) * rows;
        if (!progress.Task.Objective.IsRegression || target[1] <= 0)
        {
            return;
        }

        double variance = (target[1] / scale) - Math.Pow(target[0] / scale, 2);
        if (variance < LeastVariance)
        {
            throw UnusableSumException.Refusal(
                $"the target '{TextTable.Printable(progress.Task.Target.Name)}' varies too little around "
                    + $"{NumberText.Trimmed(progress.Base)} for float32, in which trees predict. Subtract a constant from it at every site"
            );
        }
    }

    /// <summary>The Hessian's resolution falls with the square of the row count.</summary>
    private static Diagnostic? RareEvents(TreeProgress progress)
    {
        var objective = progress.Task.Objective;
        double mean = progress.Base;
        double hessian = objective switch
        {
            { Outputs: 2 } => mean * (1 - mean),
            { Loss: LossKind.Poisson } => mean,
            _ => 0.25,
        };
        return hessian * progress.Units!.ToHessian < LeastHessianSteps
            ? TrainingCodes.TreeEventsRare.Of(
                "the events are too rare for exact Hessian sums over this many rows, so leaf values are imprecise. Use a sample "
                    + "of the rows without an event"
            )
            : null;
    }
}
