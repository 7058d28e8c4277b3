using System.Collections.Immutable;
using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>Additive classification metrics. Without examples, all metrics are NaN.</summary>
internal sealed class ClassTally : MeasureTally
{
    /// <summary>The maximum number of classes, at which a tally has half a million integers.</summary>
    public const int MaxClasses = 256;

    /// <summary>The number of equal-width probability bins used for <see cref="Auc"/>.</summary>
    public const int ScoreBins = 1_000;

    /// <summary>The number of bins of <see cref="Calibration"/>.</summary>
    public const int CalibrationBins = 10;

    /// <summary>The cap on one example's log loss, in nats. Keeps the sums finite for a diverged model.</summary>
    public const double MaxLogLoss = 100;

    // Layout after the count: log loss, [label][predicted], [bin][count, probability, correct], [scored class][negative, positive][bin].
    private const int LossAt = 1;
    private const int ConfusionAt = 2;
    private const int BinValues = 3;

    private readonly int _calibrationAt,
        _scoresAt;

    internal ClassTally(int classes, long[] integers)
        : base(integers)
    {
        Classes = classes;
        _calibrationAt = ConfusionAt + (classes * classes);
        _scoresAt = _calibrationAt + (CalibrationBins * BinValues);
    }

    /// <summary>The number of classes.</summary>
    public int Classes { get; }

    /// <summary>The mean cross-entropy in nats, without class weights.</summary>
    public double LogLoss => Integers[LossAt] / One / Count;

    /// <summary>The share classified correctly, 0 to 1.</summary>
    public double Accuracy => (double)Enumerable.Range(0, Classes).Sum(label => CountOf(label, label)) / Count;

    /// <summary>
    /// The area under the ROC curve, with ties counted as half. With more than two classes, the one-vs-rest macro average, skipping classes
    /// that have none or all of the examples. Scores in the same one of the <see cref="ScoreBins"/> are ties, so the error is at most half
    /// the fraction of such pairs: 0.0005 for uniform scores.
    /// </summary>
    public double Auc
    {
        get
        {
            var areas = Enumerable.Range(0, ScoredClasses(Classes)).Select(AucOf);
            return areas.Where(area => !double.IsNaN(area)).DefaultIfEmpty(double.NaN).Average();
        }
    }

    /// <summary>The reliability diagram: examples binned by the probability of the predicted class, in steps of 0.1.</summary>
    public ImmutableArray<CalibrationBin> Calibration => [.. Enumerable.Range(0, CalibrationBins).Select(BinOf)];

    /// <summary>
    /// The expected calibration error (Guo et al., 2017, eq. 3): the example-weighted mean gap between a bin's probability and accuracy.
    /// </summary>
    public double CalibrationError =>
        Calibration.Where(bin => bin.Count > 0).Sum(bin => bin.Count * Math.Abs(bin.Probability - bin.Accuracy)) / Count;

    /// <summary>A cell of the confusion matrix: the number of examples with this label and this predicted class.</summary>
    public long CountOf(int label, int predicted)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)label, (uint)Classes, nameof(label));
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)predicted, (uint)Classes, nameof(predicted));
        return Integers[ConfusionAt + (label * Classes) + predicted];
    }

    internal static int LengthOf(int classes)
    {
        if (classes is < 2 or > MaxClasses)
        {
            throw new ArgumentException($"There are {classes} classes; measures are for 2 to {MaxClasses}.", nameof(classes)).DueToInput();
        }

        int confusion = classes * classes;
        int scores = ScoredClasses(classes) * 2 * ScoreBins;
        return ConfusionAt + confusion + (CalibrationBins * BinValues) + scores;
    }

    internal override void Take(ReadOnlySpan<float> prediction, float target)
    {
        int label = (int)target;
        int predicted = SoftmaxLoss.ClassOf(prediction);
        double logSum = SoftmaxLoss.LogSum(prediction);
        var loss = logSum - prediction[label];

        // Math.Min would propagate NaN.
        AddFraction(LossAt, loss < MaxLogLoss ? loss : MaxLogLoss);
        Integers[CountAt]++;
        Integers[ConfusionAt + (label * Classes) + predicted]++;

        var probability = ProbabilityOf(prediction[predicted] - logSum);
        var bin = _calibrationAt + (BinIndexOf(probability, CalibrationBins) * BinValues);
        Integers[bin]++;
        AddFraction(bin + 1, probability);
        if (predicted == label)
            Integers[bin + 2]++;

        for (var scored = 0; scored < ScoredClasses(Classes); scored++)
        {
            var scoreBin = BinIndexOf(ProbabilityOf(prediction[ClassOfScore(scored)] - logSum), ScoreBins);
            ScoresOf(scored, own: ClassOfScore(scored) == label)[scoreBin]++;
        }
    }

    private protected override bool IsLike(MeasureTally other) => other is ClassTally tally && tally.Classes == Classes;

    private protected override MeasureTally With(long[] integers) => new ClassTally(Classes, integers);

    // Each histogram must count every example exactly once.
    private protected override bool IsPossible()
    {
        if (Array.Exists(Integers, value => value < 0))
        {
            return false;
        }

        var inConfusion = Sum(Integers.AsSpan(ConfusionAt, Classes * Classes));
        var inCalibration = Sum([.. Calibration.Select(bin => bin.Count)]);
        var inScores = Enumerable.Range(0, ScoredClasses(Classes)).Select(CountScores);
        return inConfusion == Count && inCalibration == Count && inScores.All(examples => examples == Count);

        Int128 CountScores(int scored) => Sum(ScoresOf(scored, own: false)) + Sum(ScoresOf(scored, own: true));
    }

    // In binary classification, one class's scores suffice.
    private static int ScoredClasses(int classes) => classes == 2 ? 1 : classes;

    // A diverged model's NaN counts as probability 0.
    private static double ProbabilityOf(double log) => double.IsNaN(log) ? 0 : Math.Exp(log);

    private static int BinIndexOf(double probability, int bins) => Math.Min((int)(probability * bins), bins - 1);

    private static Int128 Sum(ReadOnlySpan<long> values)
    {
        Int128 sum = 0;
        foreach (var value in values)
            sum += value;
        return sum;
    }

    private int ClassOfScore(int scored) => Classes == 2 ? 1 : scored;

    private Span<long> ScoresOf(int scored, bool own) =>
        Integers.AsSpan(_scoresAt + (((scored * 2) + (own ? 1 : 0)) * ScoreBins), ScoreBins);

    private CalibrationBin BinOf(int index)
    {
        var bin = Integers.AsSpan(_calibrationAt + (index * BinValues), BinValues);
        return new CalibrationBin(bin[0], bin[1] / One / bin[0], (double)bin[2] / bin[0]);
    }

    private double AucOf(int scored)
    {
        var others = ScoresOf(scored, own: false);
        var own = ScoresOf(scored, own: true);
        double below = 0,
            area = 0,
            total = 0;
        for (var bin = 0; bin < ScoreBins; bin++)
        {
            area += own[bin] * (below + (others[bin] / 2.0));
            below += others[bin];
            total += own[bin];
        }

        return area / (below * total);
    }
}
