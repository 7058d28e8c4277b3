using System.Globalization;
using System.Security.Cryptography;
using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>
/// Federated evaluation metrics over all parties' held-out rows. Totals are exact, as in training. Each party adds noise to its confusion
/// matrix, because a cell may hold few rows.
/// </summary>
internal sealed class FederatedMetrics(Objective objective)
{
    /// <summary>Sums of fractions are kept in units of 2^-24.</summary>
    private const double One = 1 << 24;

    /// <summary>
    /// Row count, log loss, correct predictions, row-weighted local AUC, the AUC's row count, and the predicted and observed totals of the
    /// last class.
    /// </summary>
    private const int Sums = 7;

    /// <summary>Larger confusion matrices are unreadable and are omitted.</summary>
    private const int MaxClasses = 12;

    private int MatrixClasses => objective.Outputs <= MaxClasses ? objective.Outputs : 0;

    /// <summary>The answer length in 64-bit words. Classification ends with the count of parties without an AUC.</summary>
    public int Length => objective.IsRegression ? ErrorSums.Words : Sums + (MatrixClasses * MatrixClasses) + 1;

    /// <summary>Computes one party's contribution.</summary>
    public long[] Measure(Model model, ReadOnlySpan<float> parameters, Dataset heldOut, CancellationToken cancellation)
    {
        float[] outputs =
            heldOut.Count == 0 ? [] : Evaluator.PredictOutputs(model, parameters, heldOut, cancellation, Environment.ProcessorCount);
        if (objective.IsRegression)
        {
            var predictions = outputs.Select((value, row) => (value, heldOut.TargetOf(row)));
            return new ErrorSums(model.TargetScaleIn(parameters).Scale).Measure([.. predictions]);
        }

        var metrics = new ClassMetrics(outputs, heldOut.Labels.ToArray(), objective.Outputs);
        return Measure(metrics, new long[Length]);
    }

    /// <summary>Marks a party's answer if its held-out rows are of one class.</summary>
    public void MarkLackingAuc(long[] answer)
    {
        if (!objective.IsRegression && answer[0] > 0 && answer[4] == 0)
        {
            answer[^1] = 1;
        }
    }

    /// <summary>Removes an AUC that fewer than k of the parties with held-out rows have, and returns whether there was one.</summary>
    public bool RemoveRareAuc(long[] sum, long contributors, int kMin)
    {
        if (objective.IsRegression || sum[4] == 0 || sum[^1] == 0 || contributors - sum[^1] >= kMin)
        {
            return false;
        }

        sum[3] = 0;
        sum[4] = 0;
        return true;
    }

    /// <summary>Turns the aggregate into a chart of metrics.</summary>
    /// <param name="sum">The sum over all parties.</param>
    /// <param name="scale">The model's target scaling.</param>
    /// <param name="classes">The class names.</param>
    public Plot? Show(long[] sum, TargetScale scale, IReadOnlyList<string> classes)
    {
        if (sum[0] <= 0)
        {
            return null;
        }

        string title = string.Create(CultureInfo.InvariantCulture, $"Model evaluation on {sum[0]:N0} held-out rows");
        if (objective.IsRegression)
        {
            var numbers = new ErrorSums(scale.Scale).Read(sum);
            return new Plot(
                title,
                [
                    new PlotBar("root mean squared error", numbers.Rmse),
                    new PlotBar("mean absolute error", numbers.Mae),
                    new PlotBar("R2", numbers.R2),
                ]
            );
        }

        double accuracy = (double)sum[2] / sum[0];
        double logLoss = sum[1] / One / sum[0];
        List<PlotBar> bars = [new("accuracy", accuracy), new("log loss", logLoss)];
        if (sum[4] > 0)
        {
            bars.Add(new PlotBar("AUC, mean over owners", sum[3] / One / sum[4]));
        }

        bars.Add(new PlotBar($"share of {classes[^1]}, predicted", sum[5] / One / sum[0]));
        bars.Add(new PlotBar($"share of {classes[^1]}, observed", (double)sum[6] / sum[0]));
        for (int cell = 0; cell < MatrixClasses * MatrixClasses; cell++)
        {
            string label = classes[cell / MatrixClasses],
                predicted = classes[cell % MatrixClasses];
            bars.Add(
                new PlotBar(
                    label == predicted ? $"{label} predicted correctly (noisy)" : $"{label} predicted as {predicted} (noisy)",
                    Math.Max(0, sum[Sums + cell])
                )
            );
        }

        return new Plot(title, [.. bars]);
    }

    /// <summary>The party's metrics are exact, and each is rounded once, so that a mean is off by less than 2^-24.</summary>
    private long[] Measure(ClassMetrics metrics, long[] answer)
    {
        var noise = new RandomDraws(RandomNumberGenerator.Fill);
        for (int cell = 0; cell < MatrixClasses * MatrixClasses; cell++)
        {
            answer[Sums + cell] = SmallestCount.Noise.Draw(noise);
        }

        int rows = metrics.Labels.Count,
            last = objective.Outputs - 1;
        for (int row = 0; row < rows && MatrixClasses > 0; row++)
        {
            answer[Sums + (metrics.Labels[row] * MatrixClasses) + metrics.Predicted[row]]++;
        }

        double auc = metrics.Auc;
        answer[0] = rows;
        answer[1] = rows == 0 ? 0 : Fixed(metrics.LogLoss() * rows);
        answer[2] = metrics.Correct;
        (answer[3], answer[4]) = double.IsNaN(auc) ? (0, 0) : (Fixed(auc * rows), rows);
        answer[5] = Fixed(metrics.Expected(last));
        answer[6] = metrics.Labels.Count(label => label == last);
        return answer;

        static long Fixed(double value) => (long)Math.Round(value * One);
    }
}
