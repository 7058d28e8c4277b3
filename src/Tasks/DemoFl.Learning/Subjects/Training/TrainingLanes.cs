using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>
/// The aggregated counters of a training round: one party's, or their sum. The five <see cref="Lanes"/> come first; the others
/// exist only in a round with <see cref="RoundDetails"/>.
/// </summary>
internal sealed partial class TrainingLanes(RoundSpec spec, RingVector lanes)
{
    // Parties that wrote these counters, and those with validation data.
    private const int Reporters = Lanes.Count,
        Validators = Reporters + 1;

    // Examples with an accuracy, measured on validation data, measured in training, and above C_max.
    private const int Classified = Validators + 1,
        InValidation = Classified + 1,
        InTraining = InValidation + 1,
        Excess = InTraining + 1;

    // The loss again: its basic counter saturates at 2^27, which a squared error easily exceeds.
    private const int Loss = Excess + 1,
        FirstMetric = Loss + ExactSum.Words;

    // Those two counts need 17 bits. Their upper bits hold the integer part and the fraction of the accuracy's remainder.
    private const int PartyBits = 17,
        FractionBits = 28;
    private const long PartyMask = (1L << PartyBits) - 1;

    /// <summary>The number of parties that have validation data.</summary>
    public long PartiesWithValidationData => IsDetailed ? Words[Validators] & PartyMask : 0;

    /// <summary>Whether any party has validated the model that it received.</summary>
    public bool HasValidation => IsDetailed && Words[InValidation] > 0 && Words[InTraining] < Words[Evaluated];

    /// <summary>The number of parties with validation data, unless they use it in training rounds.</summary>
    public long UnheardValidators => HasValidation ? 0 : PartiesWithValidationData;

    /// <summary>Whether some parties have measured the model that they received, and others on other data or while they trained.</summary>
    public bool MixesFigures
    {
        get
        {
            if (!IsDetailed || spec.Purpose == RoundPurpose.Evaluation || Words[InValidation] == 0)
            {
                return false;
            }

            return Words[InValidation] < Words[Evaluated] || (Words[InTraining] > 0 && Words[InTraining] < Words[Evaluated]);
        }
    }

    /// <summary>The number of examples above C_max; null if the nodes do not report it.</summary>
    public ulong? ExcessExamples => IsDetailed ? (ulong)Words[Excess] : null;

    /// <summary>The number of clipped values in each tensor; empty unless the round reports them.</summary>
    public Span<long> ClippedByTensor => spec.Details is { IsExact: false } details ? Words[^details.Tensors..] : [];

    /// <summary>False also for the result of a robust aggregation rule, which has the five basic counters only.</summary>
    private bool IsDetailed => spec.Details is not null && Words[Reporters] != 0;

    private Span<long> Words => MemoryMarshal.Cast<byte, long>(lanes.Bytes);

    /// <summary>The largest weight of a party.</summary>
    public static long MaxWeight(RoundSpec spec) => spec.Details is { IsExact: true } ? Lanes.MaxMagnitude : spec.Encoding.MaxSampleCount;

    /// <summary>The sum of a round's counters, in any aggregation mode.</summary>
    public static TrainingLanes Of(RoundSpec spec, RoundSum sum) => sum.Lanes is { } lanes ? new(spec, lanes) : Of(spec, sum.Answers);

    /// <summary>The sum of the counters of answers in the clear.</summary>
    public static TrainingLanes Of(RoundSpec spec, IEnumerable<IOpenAnswer> answers)
    {
        var lanes = new RingVector(RingWidth.Bits64, spec.LaneCount);
        foreach (var answer in answers)
        {
            lanes.AddAt(0, answer.Lanes);
        }

        return new TrainingLanes(spec, lanes);
    }

    /// <summary>Writes a party's counts and metrics into zeroed counters.</summary>
    public void Write(TrainingResult result, long clipped, bool hasValidationData)
    {
        if (double.IsNaN(result.LossSum))
        {
            throw new NonFiniteUpdateException("The loss is not finite: the model has diverged, or the data has extreme values.");
        }

        long weight = Math.Min(result.SampleCount, MaxWeight(spec));
        var basic = new Lanes((ulong)weight, (ulong)clipped, result.LossSum, (ulong)result.Correct, (ulong)result.Evaluated);
        lanes.AddAt(0, basic.ToVector().Bytes);
        if (spec.Details is not { } details)
        {
            return;
        }

        double whole = Math.Floor(result.AccuracyRemainder);
        long fraction = (long)Math.Round(Math.ScaleB(result.AccuracyRemainder - whole, FractionBits));
        Words[Reporters] = 1 + ((long)whole << PartyBits);
        Words[Validators] = (hasValidationData ? 1 : 0) + (fraction << PartyBits);
        Words[Classified] = Contributes(result, AccuracyFigure) ? result.Evaluated : 0;

        // Like validation, figures as received are measured before training; like training figures, on the training data.
        Words[InValidation] = result.Source == MetricSource.Validation || result.IsAsReceived ? result.Evaluated : 0;
        Words[InTraining] = result.Source == MetricSource.Training || result.IsAsReceived ? result.Evaluated : 0;
        Words[Excess] = result.SampleCount - weight;
        WriteNumber(Loss, result.LossSum, "loss");
        foreach (var (index, name) in details.Metrics.Index())
        {
            if (result.Metrics.FirstOrDefault(m => m.Name == name) is { } metric)
            {
                WriteNumber(SumLane(index), metric.Sum, name);
                WriteNumber(SumLane(index) + ExactSum.Words, metric.Count, name);
            }
        }

        MarkLacking(result);
    }

    /// <summary>Reads the totals. They have no figures if the round <see cref="MixesFigures"/>.</summary>
    /// <exception cref="UnusableSumException">No parties can have produced them.</exception>
    public RoundTotals Totals()
    {
        var basic = ReadBasic();
        var totals = new RoundTotals(basic.SampleCount, basic.Clipped, basic.LossSum, basic.Correct, basic.Evaluated);
        if (!IsDetailed)
        {
            return totals;
        }

        if ((Words[Reporters] & PartyMask) > spec.Participants.Length)
        {
            throw new UnusableSumException("the aggregated counters are of more parties than the round has");
        }

        if (MixesFigures)
        {
            var unmeasured = spec.Details!.Metrics.Select(name => new MetricSum(name, 0, 0));
            return new RoundTotals(basic.SampleCount, basic.Clipped, 0, 0, 0) { Classified = 0, Metrics = new(unmeasured) };
        }

        long evaluated = (long)basic.Evaluated;
        bool isBefore = evaluated > 0 && Words[InValidation] == evaluated;
        MetricSource source;
        if (spec.Purpose == RoundPurpose.Evaluation || (isBefore && Words[InTraining] == 0))
        {
            source = MetricSource.Validation;
        }
        else if (evaluated > 0 && Words[InTraining] == evaluated && Words[InValidation] == 0)
        {
            source = MetricSource.Training;
        }
        else
        {
            source = MetricSource.Unspecified;
        }

        return totals with
        {
            LossSum = ReadNumber(Loss),
            Classified = (ulong)Words[Classified],
            Source = source,
            IsAsReceived = isBefore && Words[InTraining] != 0,
            AccuracyRemainder = (Words[Reporters] >> PartyBits) + Math.ScaleB(Words[Validators] >> PartyBits, -FractionBits),
            Metrics = new(
                spec.Details!.Metrics.Select(
                    (name, index) => new MetricSum(name, ReadNumber(SumLane(index)), ReadNumber(SumLane(index) + ExactSum.Words))
                )
            ),
        };
    }

    private static int SumLane(int metric) => FirstMetric + (2 * ExactSum.Words * metric);

    private Lanes ReadBasic()
    {
        try
        {
            return Lanes.FromTotals(lanes);
        }
        catch (InvalidDataException e)
        {
            throw new UnusableSumException($"the aggregated counters are inconsistent: {e.Message}");
        }
    }

    private double ReadNumber(int lane) => ExactSum.Ratio(ExactSum.Read(Words[lane..]), ExactSum.Whole(1));

    private void WriteNumber(int lane, double value, string metric)
    {
        try
        {
            var number = default(ExactSum);
            number.Add(value);
            number.Write(Words[lane..]);
        }
        catch (NoAnswerException e)
        {
            throw new NoAnswerException($"the metric '{metric}' is not finite or too large to aggregate; training may have diverged", e)
            {
                Cause = DeclineCause.NotFinite,
            };
        }
    }
}
