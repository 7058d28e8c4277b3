using System.Numerics;
using DemoFl.Learning;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// The sums of <see cref="TreeValidation"/> for rows with weights, which count in every metric, as in XGBoost. The row count is followed by
/// the sum of the weights and three weighted sums. For regression they are of the squared errors, the targets and their squares. For
/// classification they are of the log losses times the class weights, the class weights and the correct predictions.
/// </summary>
internal sealed class WeightedValidation(TreeProgress progress)
{
    public const int Length = 1 + (Sums * ExactSum.Words);

    private const int Sums = 4;

    /// <summary>The cap on an error in target units, which keeps the sums of a diverged model finite.</summary>
    private const double MaxError = 1L << 50;

    private Objective Objective => progress.Task.Objective;

    public long[] Measure(IEnumerable<HeldOutRow> rows)
    {
        long[] words = new long[Length];
        var sums = new ExactSum[Sums];
        foreach (var row in rows)
        {
            var (loss, first, second) = Objective.IsRegression ? TermsOfNumber(row) : TermsOfClass(row);
            words[0]++;
            sums[0].Add(row.Weight);
            sums[1].AddProduct(row.Weight, loss);
            sums[2].AddProduct(row.Weight, first);
            sums[3].AddProduct(row.Weight, second);
        }

        for (int i = 0; i < Sums; i++)
        {
            sums[i].Write(words.AsSpan(OffsetOf(i)));
        }

        return words;
    }

    /// <summary>The metrics from the aggregated sums. Without held-out rows they are NaN.</summary>
    public TreeQuality Read(ReadOnlySpan<long> sum)
    {
        var weights = ExactSum.Read(sum[OffsetOf(0)..]);
        var loss = ExactSum.Read(sum[OffsetOf(1)..]);
        var first = ExactSum.Read(sum[OffsetOf(2)..]);
        var second = ExactSum.Read(sum[OffsetOf(3)..]);
        if (!Objective.IsRegression)
        {
            return new TreeQuality(progress.Round, Ratio(loss, first), Ratio(second, weights), double.NaN);
        }

        double rmse = Math.Sqrt(Ratio(loss, weights)) * progress.TargetUnit;
        var spread = (weights * second) - (first * first);
        return new TreeQuality(progress.Round, rmse, double.NaN, 1 - Ratio(weights * loss, spread));
    }

    private static int OffsetOf(int sum) => 1 + (sum * ExactSum.Words);

    private static double Ratio(BigInteger part, BigInteger whole) => whole.Sign > 0 ? ExactSum.Ratio(part, whole) : double.NaN;

    private (double SquaredError, double Target, double SquaredTarget) TermsOfNumber(HeldOutRow row)
    {
        double target = row.Target / progress.TargetUnit;
        double prediction = TreeLoss.Predict(Objective, row.Margins)[0] / progress.TargetUnit;
        double error = double.MinNumber(Math.Abs(prediction - target), MaxError);
        return (error * error, target, target * target);
    }

    private (double Loss, double ClassWeight, double Correct) TermsOfClass(HeldOutRow row)
    {
        int label = (int)row.Target;
        float[] probabilities = TreeLoss.Predict(Objective, row.Margins);
        double classWeight = Objective.ClassWeights.IsDefaultOrEmpty ? 1 : Objective.ClassWeights[label];
        bool isCorrect = SoftmaxLoss.ClassOf(probabilities) == label;
        return (classWeight * ClassMetrics.LossOf(probabilities[label]), classWeight, isCorrect ? 1 : 0);
    }
}
