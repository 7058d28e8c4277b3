using DemoFl.Learning;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// The metrics of each boosting round on held-out rows, summed over all parties. Regression sends <see cref="ErrorSums"/>. Classification
/// sends the row count, the number of correct predictions, and the sums of the rows' class weights and weighted log losses.
/// A run with row weights sends the sums of <see cref="WeightedValidation"/> instead.
/// </summary>
internal sealed class TreeValidation(TreeProgress progress)
{
    private const int WeightsAt = 2,
        LossAt = WeightsAt + ExactSum.Words;

    /// <summary>The number of values in a party's answer.</summary>
    public static int LengthOf(Objective objective, TreeSettings settings)
    {
        if (settings.HasRowWeights)
        {
            return WeightedValidation.Length;
        }

        return objective.IsRegression ? ErrorSums.Words : LossAt + ExactSum.Words;
    }

    /// <summary>One party's sums for the current model.</summary>
    public long[] Measure(IEnumerable<HeldOutRow> rows)
    {
        if (progress.Settings.HasRowWeights)
        {
            return new WeightedValidation(progress).Measure(rows);
        }

        var objective = progress.Task.Objective;
        if (objective.IsRegression)
        {
            var predictions = rows.Select(row => (TreeLoss.Predict(objective, row.Margins)[0], row.Target));
            return new ErrorSums(progress.TargetUnit).Measure([.. predictions]);
        }

        long[] words = new long[LengthOf(objective, progress.Settings)];
        var weights = default(ExactSum);
        var loss = default(ExactSum);
        foreach (var (margins, target, _) in rows)
        {
            float[] probabilities = TreeLoss.Predict(objective, margins);
            double weight = objective.ClassWeights.IsDefaultOrEmpty ? 1 : objective.ClassWeights[(int)target];
            words[0]++;
            words[1] += SoftmaxLoss.ClassOf(probabilities) == (int)target ? 1 : 0;
            weights.Add(weight);
            loss.AddProduct(weight, ClassMetrics.LossOf(probabilities[(int)target]));
        }

        weights.Write(words.AsSpan(WeightsAt));
        loss.Write(words.AsSpan(LossAt));
        return words;
    }

    /// <summary>Computes the metrics from the aggregated sums. Without held-out rows they are NaN.</summary>
    /// <exception cref="UnusableSumException">The sums are inconsistent.</exception>
    public TreeQuality Read(ReadOnlySpan<long> sum)
    {
        if (progress.Settings.HasRowWeights)
        {
            return new WeightedValidation(progress).Read(sum);
        }

        if (progress.Task.Objective.IsRegression)
        {
            var errors = new ErrorSums(progress.TargetUnit).Read(sum);
            return new TreeQuality(progress.Round, errors.Rmse, double.NaN, errors.R2);
        }

        var weights = ExactSum.Read(sum[WeightsAt..]);
        var loss = ExactSum.Read(sum[LossAt..]);
        long rows = sum[0];
        long correct = sum[1];
        if (correct < 0 || correct > rows || weights.Sign < 0 || loss.Sign < 0)
        {
            throw new UnusableSumException(ScoreRanking.Inconsistent);
        }

        double meanLoss = weights.IsZero ? double.NaN : ExactSum.Ratio(loss, weights);
        return new TreeQuality(progress.Round, meanLoss, (double)correct / rows, double.NaN);
    }
}
