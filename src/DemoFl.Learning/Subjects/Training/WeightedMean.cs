using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>
/// The mean of the parties' differences to W_t, weighted by their capped counts of examples (paper, eq. 2): from an exact sum in the ring, or in the layout without
/// privacy from the differences themselves.
/// </summary>
internal static class WeightedMean
{
    /// <summary>Adds it to <paramref name="model"/>, which is of no use when this throws, and gives the lanes' totals.</summary>
    /// <param name="spec">The round's.</param>
    /// <param name="sum">Of the parties' answers.</param>
    /// <param name="model">W_t, or zeros.</param>
    /// <param name="fixedLength">So many parameters in front are nobody's to change; compression would, since it spreads what it rounds.</param>
    /// <exception cref="UnusableSumException">sum C is 0, or the sum cannot be one of so many parties.</exception>
    public static RoundTotals Add(RoundSpec spec, RoundSum sum, Span<float> model, int fixedLength = 0)
    {
        if (sum is not { Vector: { } vector, Lanes: { } lanes })
        {
            return Add(spec, sum.Answers, sum.Parties, model);
        }

        var totals = Totals(spec, lanes, sum.Parties);
        if (spec.Encoding.IsRotated)
        {
            float[] mean = new RotatedUpdates(spec).Decode(vector, (double)spec.Encoding.MaxSampleCount / totals.SampleCount);
            for (int i = fixedLength; i < mean.Length; i++)
            {
                model[i] += mean[i];
            }

            return totals;
        }

        var encoding = new Sharing.Encoding((RingWidth)spec.Encoding.RingBits, spec.Participants.Length, spec.Encoding.Clip, spec.Encoding.MaxSampleCount);
        FixedPoint.Apply(vector, encoding, totals.SampleCount, model);
        return totals;
    }

    private static RoundTotals Add(RoundSpec spec, IReadOnlyList<IOpenAnswer> answers, int parties, Span<float> model)
    {
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        var weighted = Zeros.Of<double>(model.Length);
        foreach (var answer in answers)
        {
            lanes.AddAt(0, answer.Lanes);
            double weight = SampleCount(answer, spec.Encoding.MaxSampleCount);
            answer.Read((offset, bytes) => Accumulate(weighted.AsSpan(offset / sizeof(float)), MemoryMarshal.Cast<byte, float>(bytes), weight));
        }

        var totals = Totals(spec, lanes, parties);
        for (int i = 0; i < model.Length; i++)
        {
            model[i] = (float)(model[i] + (weighted[i] / totals.SampleCount));
            if (!float.IsFinite(model[i]))
            {
                throw new UnusableSumException("the averaged model is not finite");
            }
        }

        return totals;
    }

    private static RoundTotals Totals(RoundSpec spec, RingVector lanes, int parties)
    {
        var totals = Read(lanes);
        if (totals.SampleCount == 0)
        {
            throw new UnusableSumException("the parties hold no examples (sum C = 0)");
        }

        // Every party stays within C_max; a larger total means that vectors and masks did not belong together.
        return totals.SampleCount <= (ulong)parties * spec.Encoding.MaxSampleCount
            ? new RoundTotals(totals.SampleCount, totals.Clipped, totals.LossSum, totals.Correct, totals.Evaluated)
            : throw new UnusableSumException($"the sample counts add up to {totals.SampleCount}, more than {parties} parties can hold");
    }

    private static ulong SampleCount(IOpenAnswer answer, uint most)
    {
        var own = new RingVector(RingWidth.Bits64, Lanes.Count);
        own.AddAt(0, answer.Lanes);
        ulong count = Read(own).SampleCount;
        return count <= most ? count : throw new UnusableSumException($"a party counts {count} examples, more than C_max = {most}");
    }

    private static Lanes Read(RingVector lanes)
    {
        try
        {
            return Lanes.FromTotals(lanes);
        }
        catch (InvalidDataException e)
        {
            throw new UnusableSumException($"the lanes do not add up: {e.Message}");
        }
    }

    private static void Accumulate(Span<double> weighted, ReadOnlySpan<float> update, double weight)
    {
        if (!PlainDifferences.TryAdd(weighted, update, weight))
        {
            throw new UnusableSumException("a plain update is not finite");
        }
    }
}
