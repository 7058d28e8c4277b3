using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>
/// The mean of the parties' updates, weighted by their numbers of examples (paper, eq. 2): decoded from the sum in the ring, or in plain
/// mode computed from the updates themselves.
/// </summary>
internal static class WeightedMean
{
    /// <summary>Adds the mean to <paramref name="model"/>, which is unusable after an exception, and returns the totals.</summary>
    /// <param name="spec">The round.</param>
    /// <param name="sum">The sum of the parties' answers.</param>
    /// <param name="model">W_t, or zeros.</param>
    /// <param name="fixedLength">The number of leading constants, which compression must not change by spreading its error.</param>
    /// <param name="layout">The model's tensors; required for an exact round.</param>
    /// <exception cref="UnusableSumException">There are no examples, or so many parties cannot have produced the sum.</exception>
    public static RoundTotals Add(RoundSpec spec, RoundSum sum, Span<float> model, int fixedLength = 0, ParameterLayout? layout = null)
    {
        if (sum.Vector is not { } vector)
        {
            return AddPlain(spec, sum, model);
        }

        var totals = Totals(spec, sum);
        if (spec.Details is { IsExact: true, Limits: var limits })
        {
            new ExactEncoding(spec.Participants.Length, layout!.Ranges()) { Wide = spec.Details.Wide.Indices }.Apply(
                vector,
                sum.Lanes!,
                limits,
                totals.SampleCount,
                model
            );
        }
        else if (spec.Encoding.IsRotated)
        {
            float[] mean = new RotatedUpdates(spec).Decode(vector, (double)spec.Encoding.MaxSampleCount / totals.SampleCount);
            for (int i = fixedLength; i < mean.Length; i++)
            {
                model[i] += mean[i];
            }
        }
        else
        {
            FixedPoint.Apply(vector, ClippedEncoding(spec), totals.SampleCount, model);
        }

        return totals;
    }

    /// <summary>The encoding of a round with one clip range for the whole model.</summary>
    public static Sharing.Encoding ClippedEncoding(RoundSpec spec) =>
        new((RingWidth)spec.Encoding.RingBits, spec.Participants.Length, spec.Encoding.Clip, spec.Encoding.MaxSampleCount);

    /// <summary>The limits for the round after an exact one; empty after any other. Call it before <see cref="Add"/>.</summary>
    /// <exception cref="RescaleException">The sum holds no update.</exception>
    /// <exception cref="InvalidDataException">The magnitudes are corrupt.</exception>
    public static ValueList<int> NextLimits(
        RoundSpec spec,
        RoundSum sum,
        ReadOnlySpan<float> model,
        ParameterLayout? layout,
        ValueList<int> shownFigures = default
    )
    {
        if (spec.Details is not { IsExact: true } details || sum.Lanes is not { } lanes)
        {
            return default;
        }

        var encoding = new ExactEncoding(spec.Participants.Length, layout!.Ranges());
        if (spec.Purpose == RoundPurpose.Calibration)
        {
            var counted = details.Contributors is { } asked ? asked with { Shown = shownFigures } : null;
            throw new RescaleException(new(encoding.NextLimits(lanes, model, count: 0))) { Contributors = counted };
        }

        RejectOverflow(spec, sum, model, layout);
        return new(encoding.NextLimits(lanes, model, Totals(spec, sum).SampleCount));
    }

    /// <summary>After an overflow the counters are random, so this check precedes every reading of them.</summary>
    /// <exception cref="RescaleException">A party's update has exceeded a limit.</exception>
    public static void RejectOverflow(RoundSpec spec, RoundSum sum, ReadOnlySpan<float> model, ParameterLayout? layout)
    {
        if (spec.Details is not { IsExact: true, Purpose: RoundPurpose.Update } details || sum.Lanes is not { } lanes)
        {
            return;
        }

        var encoding = new ExactEncoding(spec.Participants.Length, layout!.Ranges());
        if (encoding.Overflows(lanes) != 0)
        {
            // Parties train again after an overflow. Limits only grow meanwhile, so that the repeats end.
            int[] limits = encoding.NextLimits(lanes, model, count: 0);
            throw new RescaleException(new(limits.Zip(details.Limits, Math.Max)));
        }
    }

    private static RoundTotals AddPlain(RoundSpec spec, RoundSum sum, Span<float> model)
    {
        LargeVectors.Reclaim(model.Length);
        var weighted = Zeros.Of<double>(model.Length);
        foreach (var answer in sum.Answers)
        {
            double weight = SampleCount(spec, answer);
            answer.ReadChunks(
                (offset, bytes) =>
                    Accumulate(weighted.AsSpan((int)(offset / sizeof(float))), MemoryMarshal.Cast<byte, float>(bytes), weight)
            );
        }

        var totals = Totals(spec, sum);
        for (int i = 0; i < model.Length; i++)
        {
            model[i] = (float)(model[i] + (weighted[i] / totals.SampleCount));
        }

        return totals;
    }

    private static RoundTotals Totals(RoundSpec spec, RoundSum sum)
    {
        var totals = TrainingLanes.Of(spec, sum).Totals();
        int parties = sum.Parties;
        if (totals.SampleCount == 0)
        {
            throw new UnusableSumException("the parties hold no examples (sum C = 0)");
        }

        // A larger total means that vectors and masks did not belong together.
        return totals.SampleCount <= (ulong)(parties * TrainingLanes.MaxWeight(spec))
            ? totals
            : throw new UnusableSumException($"the sample counts add up to {totals.SampleCount}, more than {parties} parties can hold");
    }

    private static ulong SampleCount(RoundSpec spec, IOpenAnswer answer)
    {
        ulong count = TrainingLanes.Of(spec, [answer]).Totals().SampleCount;
        ulong most = (ulong)TrainingLanes.MaxWeight(spec);
        return count <= most ? count : throw new UnusableSumException($"a party counts {count} examples, more than C_max = {most}");
    }

    private static void Accumulate(Span<double> weighted, ReadOnlySpan<float> update, double weight)
    {
        if (!PlainDifferences.TryAdd(weighted, update, weight))
        {
            throw new UnusableSumException("a plain update is not finite");
        }
    }
}
