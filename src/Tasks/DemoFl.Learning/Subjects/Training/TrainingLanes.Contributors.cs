using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Analytics.Evaluations;
using DemoFl.Protocol;

namespace DemoFl.Learning;

// The marks of a ContributorCount. They take the upper bits of other counters.
internal sealed partial class TrainingLanes
{
    /// <summary>The figures: the loss with its examples, the accuracy, and then the job's metrics.</summary>
    public const int LossFigure = 0,
        AccuracyFigure = 1,
        FirstMetricFigure = 2;

    // The basic counters after the examples.
    private const int Clipped = 1,
        BasicLoss = 2,
        Correct = 3,
        Evaluated = 4;

    private const int WordBits = 64;

    /// <summary>A metric's sum and count without the count's top word, which is the metric's mark.</summary>
    private const int MetricWords = (2 * ExactSum.Words) - 1;

    public int Figures => FirstMetricFigure + spec.Details!.Metrics.Count;

    /// <summary>The number of parties that have written marks.</summary>
    public long CountedParties => Read(CountedMark);

    /// <summary>How the parties have measured. It shares counters with the loss and the accuracy, and is erased with them.</summary>
    public FigureRemarks Remarks => new(Read(UntrainedMark), Read(PercentMark), Read(FractionMark));

    private Bits UntrainedMark => new(InValidation, WordBits - MarkBits);

    private Bits PercentMark => new(Classified, WordBits - MarkBits);

    private Bits FractionMark => new(Classified, WordBits - (2 * MarkBits));

    private int MarkBits => BitOperations.Log2((uint)spec.Participants.Length) + 1;

    private Bits CountedMark => new(Excess, WordBits - MarkBits);

    /// <summary>The number of counted parties that lack a figure.</summary>
    public long PartiesLacking(int figure) => Read(MarkOf(figure));

    /// <summary>Makes a figure read as if no party had measured it.</summary>
    public void Erase(int figure)
    {
        foreach (var bits in BitsOf(figure))
        {
            Clear(bits);
        }
    }

    /// <summary>Removes the marks from the counters that hold them.</summary>
    public void EraseMarks()
    {
        Clear(CountedMark);
        Clear(UntrainedMark);
        Clear(PercentMark);
        Clear(FractionMark);
        for (int figure = 0; figure < Figures; figure++)
        {
            Clear(MarkOf(figure));
        }
    }

    private static IEnumerable<Bits> BitsOf(int figure) =>
        figure switch
        {
            LossFigure => [new(BasicLoss), new(Evaluated), new(InValidation), new(InTraining), .. Whole(Loss, ExactSum.Words)],
            AccuracyFigure => [new(Correct), new(Classified), new(Reporters, PartyBits), new(Validators, PartyBits)],
            _ => Whole(SumLane(figure - FirstMetricFigure), MetricWords),
        };

    private static IEnumerable<Bits> Whole(int first, int count) => Enumerable.Range(first, count).Select(lane => new Bits(lane));

    private Bits MarkOf(int figure) =>
        figure switch
        {
            LossFigure => new(Clipped, WordBits - MarkBits),
            AccuracyFigure => new(Excess, WordBits - (2 * MarkBits)),
            _ => new(SumLane(figure - FirstMetricFigure) + MetricWords),
        };

    private bool Contributes(TrainingResult result, int figure) =>
        figure switch
        {
            LossFigure => result.Evaluated > 0,
            AccuracyFigure => result.Evaluated > 0 && (result.HasAccuracy || result.Correct + result.AccuracyRemainder > 0),
            _ => result.Metrics.Any(metric => metric.Count > 0 && metric.Name == spec.Details!.Metrics[figure - FirstMetricFigure]),
        };

    /// <summary>Marks the figures that a party lacks, and makes the sums random that must not be revealed.</summary>
    public void MarkLacking(TrainingResult result)
    {
        if (spec.Details?.Contributors is not { } count)
        {
            return;
        }

        EraseMarks();
        Add(CountedMark, 1);
        if (result.Evaluated > 0)
        {
            bool isPercent = result.AccuracyUnit == AccuracyUnit.Percent;
            Add(UntrainedMark, result.HasUntrainedLocal ? 1 : 0);
            Add(PercentMark, isPercent ? 1 : 0);
            Add(FractionMark, !isPercent && result.Correct + result.AccuracyRemainder > 0 ? 1 : 0);
        }

        for (int figure = 0; figure < Figures; figure++)
        {
            bool isLacking = !Contributes(result, figure);
            Add(MarkOf(figure), isLacking ? 1 : 0);
            bool isHidden = count.Withheld.Contains(figure) || (isLacking && !count.Shows(figure, spec));
            if (isHidden && spec.Purpose != RoundPurpose.Calibration)
            {
                foreach (var bits in BitsOf(figure))
                {
                    Add(bits, MemoryMarshal.Read<long>(RandomNumberGenerator.GetBytes(sizeof(long))));
                }
            }
        }
    }

    private long Read(Bits mark) => (Words[mark.Lane] >>> mark.From) & ((1L << MarkBits) - 1);

    private void Add(Bits bits, long value) => Words[bits.Lane] = unchecked(Words[bits.Lane] + (value << bits.From));

    private void Clear(Bits bits) => Words[bits.Lane] &= ~(-1L << bits.From);

    /// <summary>A counter's bits from one position upwards.</summary>
    private readonly record struct Bits(int Lane, int From = 0);
}
