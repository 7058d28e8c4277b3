using DemoFl.Sdk;
using TorchSharp.Modules;

namespace DemoFl.TorchSharp;

/// <summary>The loss and accuracy of several batches, as if they were one.</summary>
/// <param name="criterion">The TorchSharp loss whose method the party calls. With null, a loss is the mean over a batch's rows.</param>
internal sealed class BatchTally(Loss<Tensor, Tensor, Tensor>? criterion)
{
    private const long DefaultIgnoreIndex = -100;

    private readonly List<int> _labels = [];
    private readonly List<double> _scores = [];
    private double _lossSum;
    private double _divisor;
    private long _classified;
    private long _correct;

    /// <summary>Whether to keep each classified example's output.</summary>
    public bool KeepsScores { get; set; }

    private long IgnoreIndex => (criterion as CrossEntropyLoss)?.ignore_index ?? DefaultIgnoreIndex;

    public void Add(Tensor loss, Tensor output, Tensor target)
    {
        bool isSummed = criterion?.reduction == nn.Reduction.Sum;
        double divisor = isSummed ? target.shape[0] : DivisorOf(target);

        // The loss of a batch whose targets are all ignored is NaN.
        if (divisor > 0)
        {
            _lossSum += loss.ToDouble() * (isSummed ? 1 : divisor);
            _divisor += divisor;
        }

        if (PredictedClasses(output, target) is { } predicted)
        {
            var isCorrect = predicted.eq(target).masked_select(target.ne(IgnoreIndex));
            _classified += isCorrect.numel();
            _correct += isCorrect.sum().ToInt64();
            if (KeepsScores)
            {
                _labels.AddRange(ModuleTensor.FloatsOf(target).Select(label => (int)label));
                _scores.AddRange(ModuleTensor.FloatsOf(output).Select(score => (double)score));
            }
        }
    }

    public RoundSummary For(long examples) =>
        new(examples, _lossSum / _divisor) { Accuracy = _classified > 0 ? (double)_correct / _classified : null, Scores = Scores() };

    private ClassScores? Scores()
    {
        if (_labels is [])
        {
            return null;
        }

        int width = _scores.Count / _labels.Count;
        bool isSoftmax = criterion is null && _scores.Chunk(width).All(IsDistribution);
        return criterion is BCELoss || isSoftmax
            ? ClassScores.FromProbabilities(_labels, _scores)
            : ClassScores.FromLogits(_labels, _scores);
    }

    private static bool IsDistribution(double[] scores) => scores.Min() >= 0 && Math.Abs(scores.Sum() - 1) < 0.01;

    /// <summary>Cross-entropy and NLL divide by the class weights of the targets that they do not ignore.</summary>
    private double DivisorOf(Tensor target)
    {
        if (criterion is not (CrossEntropyLoss or NLLLoss) || target.dtype != ScalarType.Int64)
        {
            return target.shape[0];
        }

        var counted = target.masked_select(target.ne(IgnoreIndex));
        var weights = ((WeightedLoss<Tensor, Tensor, Tensor>)criterion).weight;
        return weights is null ? counted.numel() : weights.index_select(0, counted).sum().ToDouble();
    }

    /// <summary>Null unless each row has one class. Only the loss tells whether a single score is a logit or a probability.</summary>
    private Tensor? PredictedClasses(Tensor output, Tensor target)
    {
        if (criterion is BCEWithLogitsLoss or BCELoss)
        {
            bool hasOneTargetPerRow = target.numel() == target.shape[0];
            bool isBinary = hasOneTargetPerRow && target.eq(0).logical_or(target.eq(1)).all().ToBoolean();
            return isBinary ? output.gt(criterion is BCELoss ? 0.5 : 0).to_type(target.dtype) : null;
        }

        return output.shape is [_, > 1] && target is { ndim: 1, dtype: ScalarType.Int64 } ? output.argmax(1) : null;
    }
}
