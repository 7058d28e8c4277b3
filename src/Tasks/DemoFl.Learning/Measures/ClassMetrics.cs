namespace DemoFl.Learning;

/// <summary>Exact classification metrics of rows that are at hand, as scikit-learn defines them. Without rows they are NaN.</summary>
/// <param name="probabilities">The predicted probabilities, row-major [rows x classes].</param>
/// <param name="labels">Each row's class.</param>
/// <param name="classes">The number of classes.</param>
internal sealed class ClassMetrics(float[] probabilities, int[] labels, int classes)
{
    /// <summary>The most classes for which the probabilities of every row are kept.</summary>
    public const int MaxClasses = 256;

    /// <summary>scikit-learn's floor under a probability, 2^-52. It caps one row's log loss at 36.</summary>
    private const double LeastProbability = 1.0 / (1L << 52);
    private const int CalibrationBins = 10;

    public int Classes => classes;

    public IReadOnlyList<int> Labels => labels;

    /// <summary>Each row's most probable class; ties go to the first.</summary>
    public IReadOnlyList<int> Predicted =>
        field ??= [.. Rows.Select(row => SoftmaxLoss.ClassOf(probabilities.AsSpan(row * classes, classes)))];

    public int Correct => Rows.Count(row => Predicted[row] == labels[row]);

    /// <summary>
    /// The area under the ROC curve, with ties counted as half. With more than two classes, the one-vs-rest macro average over the classes
    /// that have some of the rows but not all.
    /// </summary>
    public double Auc => ScoredClasses(classes).Select(AucOf).Where(double.IsFinite).DefaultIfEmpty(double.NaN).Average();

    /// <summary>The expected calibration error (Guo et al., 2017, eq. 3), over ten bins of the predicted class's probability.</summary>
    public double CalibrationError
    {
        get
        {
            double[] gaps = new double[CalibrationBins];
            foreach (int row in Rows)
            {
                double confidence = ProbabilityOf(row, Predicted[row]);
                int bin = Math.Min((int)(confidence * gaps.Length), gaps.Length - 1);
                int correct = Predicted[row] == labels[row] ? 1 : 0;
                gaps[bin] += confidence - correct;
            }

            return gaps.Sum(Math.Abs) / labels.Length;
        }
    }

    private IEnumerable<int> Rows => Enumerable.Range(0, labels.Length);

    /// <summary>The classes whose probabilities the AUC ranks. Of two classes, the second suffices.</summary>
    public static IEnumerable<int> ScoredClasses(int classes) => classes == 2 ? [1] : Enumerable.Range(0, classes);

    /// <summary>One row's log loss, from the probability of its class. A diverged model's NaN counts as probability 0.</summary>
    public static double LossOf(float probability) => -Math.Log(probability > LeastProbability ? probability : LeastProbability);

    /// <summary>The AUC from the sum of the positive rows' one-based mid-ranks (Mann-Whitney).</summary>
    public static double AucOf(double rankSum, double positives, double negatives) =>
        positives > 0 && negatives > 0 ? (rankSum - (positives * (positives + 1) / 2)) / (positives * negatives) : double.NaN;

    public static ClassMetrics Of(Model model, ReadOnlySpan<float> parameters, Dataset data, int threads, CancellationToken cancellation)
    {
        model.RequireTargets(data);
        return new(Evaluator.PredictOutputs(model, parameters, data, cancellation, threads), data.Labels.ToArray(), model.Classes);
    }

    /// <summary>The mean log loss in nats; with class weights, the weighted mean.</summary>
    public double LogLoss(IReadOnlyList<float>? weights = null) =>
        Rows.Sum(row => WeightOf(row, weights) * LossOf(probabilities[(row * classes) + labels[row]]))
        / Rows.Sum(row => WeightOf(row, weights));

    /// <summary>The sum of a class's probabilities: the number of its rows that the model expects.</summary>
    public double Expected(int label) => Rows.Sum(row => (double)ProbabilityOf(row, label));

    private double WeightOf(int row, IReadOnlyList<float>? weights) => weights?[labels[row]] ?? 1;

    private float ProbabilityOf(int row, int label) => probabilities[(row * classes) + label] is > 0 and var known ? known : 0;

    private double AucOf(int label)
    {
        float[] scores = [.. Rows.Select(row => ProbabilityOf(row, label))];
        bool[] isPositive = [.. labels.Select(own => own == label)];
        Array.Sort(scores, isPositive);
        double rankSum = 0;
        for (int first = 0, end = 0; first < scores.Length; first = end)
        {
            while (end < scores.Length && scores[end] == scores[first])
            {
                end++;
            }

            rankSum += isPositive.AsSpan(first..end).Count(true) * (first + 1.0 + end) / 2;
        }

        int positives = labels.AsSpan().Count(label);
        return AucOf(rankSum, positives, labels.Length - positives);
    }
}
