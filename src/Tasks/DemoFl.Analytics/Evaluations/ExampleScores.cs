using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Evaluations;

/// <summary>Each example's label, and its log odds of each class against the rest; with two classes, only of class 1. Immutable.</summary>
internal sealed class ExampleScores
{
    public const int MaxClasses = 32;

    /// <summary>The log odds of 1 - 1e-12. Beyond them only the order is kept, so that no saturated score dominates a sum.</summary>
    private const double Saturation = 27.631;

    /// <summary>Stands for a probability of 0 or 1, and exceeds the log odds of any other.</summary>
    private const double Certainty = 746;

    /// <summary>Allows for a softmax in 16 bits.</summary>
    private const double SumTolerance = 0.02;

    private readonly byte[] _labels;
    private readonly double[][] _logOdds;

    /// <param name="labels">At least one.</param>
    /// <param name="values">Example by example, one value or one for each class.</param>
    /// <param name="areLogits">False for probabilities.</param>
    /// <exception cref="NoAnswerException">They are invalid. The message has no value.</exception>
    public ExampleScores(uint[] labels, double[] values, bool areLogits)
    {
        int width = values.Length / labels.Length;
        Classes = Math.Max(2, width);
        Require(width is > 0 and <= MaxClasses, $"curves need scores of 2 to {MaxClasses} classes; leave curves out");
        Require(Array.TrueForAll(values, double.IsFinite), "a score is not finite (NaN or infinite); look for missing values in its data");
        Require(
            Array.TrueForAll(labels, label => label < Classes),
            "a label is none of the model's classes; number the classes from 0, or leave curves out for a regression"
        );
        Require(
            areLogits || AreProbabilities(values, width),
            "its probabilities are outside 0 to 1 or do not sum to 1; give them as logits"
        );

        _labels = Array.ConvertAll(labels, label => (byte)label);
        _logOdds = [.. CurvesOf(Classes).Select(_ => new double[Count])];
        foreach (var (column, logOdds) in _logOdds.Index())
        {
            int position = Classes == 2 ? width - 1 : column;
            for (int example = 0; example < Count; example++)
            {
                var row = values.AsSpan(example * width, width);
                logOdds[example] = Compressed(areLogits ? OfLogits(row, position) : OfProbability(row[position]));
            }
        }
    }

    public int Classes { get; }

    public int Count => _labels.Length;

    /// <summary>A table without columns, with a row for each example. Its row indices and hashes serve all rounds and curves.</summary>
    public OwnerTable Table => field ??= OwnerTable.Of(Count, [], salt: 0);

    public bool HasOneClass => !_labels.AsSpan().ContainsAnyExcept(_labels[0]);

    /// <summary>The classes that get a curve.</summary>
    public static IEnumerable<int> CurvesOf(int classes) => classes == 2 ? [1] : Enumerable.Range(0, classes);

    public double[] LogOddsOf(int label) => _logOdds[Classes == 2 ? 0 : label];

    public double[] IndicatorOf(int label) => Array.ConvertAll(_labels, own => own == label ? 1.0 : 0);

    public int CountOf(int label) => _labels.AsSpan().Count((byte)label);

    /// <summary>The examples by true class, and then by the most probable one. A tie goes to the first.</summary>
    public long[] Confusion()
    {
        long[] cells = new long[Classes * Classes];
        for (int example = 0; example < Count; example++)
        {
            int predicted = Classes == 2 && _logOdds[0][example] > 0 ? 1 : 0;
            for (int other = 1; other < _logOdds.Length; other++)
            {
                predicted = _logOdds[other][example] > _logOdds[predicted][example] ? other : predicted;
            }

            cells[(_labels[example] * Classes) + predicted]++;
        }

        return cells;
    }

    /// <summary>A checksum that does not depend on the examples' order.</summary>
    public ulong Digest()
    {
        ulong digest = 0;
        for (int example = 0; example < Count; example++)
        {
            ulong hash = Mixing.Of(_labels[example] + 1UL);
            foreach (double[] column in _logOdds)
            {
                hash = Mixing.Of(hash ^ BitConverter.DoubleToUInt64Bits(column[example]));
            }

            digest = unchecked(digest + hash);
        }

        return digest;
    }

    private static void Require(bool holds, string refusal)
    {
        if (!holds)
        {
            throw new NoAnswerException(refusal);
        }
    }

    private static bool AreProbabilities(double[] values, int width)
    {
        if (!Array.TrueForAll(values, value => value is >= 0 and <= 1))
        {
            return false;
        }

        return width == 1 || values.Chunk(width).All(row => Math.Abs(row.Sum() - 1) <= SumTolerance);
    }

    private static double OfProbability(double p) => Math.Clamp(Math.Log(p) - Math.Log(1 - p), -Certainty, Certainty);

    /// <summary>A logit less the log-sum-exp of the others. A softmax would round confident examples to a tie.</summary>
    private static double OfLogits(ReadOnlySpan<double> logits, int position)
    {
        if (logits.Length == 1)
        {
            return logits[0];
        }

        double largest = double.MinValue;
        for (int other = 0; other < logits.Length; other++)
        {
            largest = other == position ? largest : Math.Max(largest, logits[other]);
        }

        double rest = 0;
        for (int other = 0; other < logits.Length; other++)
        {
            rest += other == position ? 0 : Math.Exp(logits[other] - largest);
        }

        return Math.Clamp(logits[position] - largest - Math.Log(rest), double.MinValue, double.MaxValue);
    }

    private static double Compressed(double logOdds)
    {
        double excess = Math.Abs(logOdds) - Saturation;
        return excess <= 0 ? logOdds : Math.CopySign(Saturation + Math.Log(1 + excess), logOdds);
    }
}
