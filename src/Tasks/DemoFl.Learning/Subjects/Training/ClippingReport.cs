using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Finds out from a round's sum how much was clipped or capped.</summary>
internal static class ClippingReport
{
    /// <summary>Rotated values are about normal. With this share clipped, the excess has a tenth of an update's norm.</summary>
    private const double MaxLastingShare = 0.05;

    /// <summary>With this share clipped, the part that the residual cannot hold has less than a tenth of an update's norm.</summary>
    private const double MaxPassingShare = 0.25;

    /// <summary>The share of a shorter tensor is mostly chance.</summary>
    private const int MinTensorLength = 100;

    /// <summary>The deviation from exact averaging, or null if there is none.</summary>
    public static Clipping? Of(RoundSpec spec, RoundSum sum, RoundTotals totals, ParameterLayout? layout)
    {
        // A robust aggregation rule does not weight by examples.
        if (sum.Answers is [AggregatedStep] || totals.SampleCount == 0)
        {
            return null;
        }

        var lanes = TrainingLanes.Of(spec, sum);
        bool mayBeCapped = totals.SampleCount >= spec.Encoding.MaxSampleCount + (ulong)(sum.Parties - 1);
        ulong? excess = lanes.ExcessExamples ?? (mayBeCapped ? null : 0);
        if (totals.Clipped == 0 && excess == 0)
        {
            return null;
        }

        long[] counts = [];
        if (totals.Clipped != 0 && layout is not null)
        {
            counts = lanes.ClippedByTensor.ToArray();
        }

        var mostClippedFirst = counts.Index().Where(c => c.Item > 0).OrderByDescending(c => c.Item);
        var tensors = mostClippedFirst.Select(c => (layout!.Tensors[c.Index].Name, (ulong)c.Item));
        return new Clipping(totals.Clipped, spec.Encoding.Clip, new(tensors), spec.Encoding.MaxSampleCount, excess);
    }

    /// <summary>
    /// Whether a compressed round has clipped little, or no more than error feedback delivers in a next round with a wider range. A single
    /// tensor may have twice the share of the whole model.
    /// </summary>
    public static bool IsHarmless(Clipping clipping, RoundSpec spec, int parties, double nextClip, ParameterLayout? layout)
    {
        if (!spec.Encoding.IsRotated || spec.Details is not { } details || layout is null)
        {
            return false;
        }

        bool widens = nextClip > clipping.Clip && details.Index < details.Rounds;
        double allowed = parties * (widens ? MaxPassingShare : MaxLastingShare);
        var clipped = clipping.Tensors.ToDictionary();
        return clipping.Values <= allowed * spec.Length
            && layout.Tensors.All(t => clipped.GetValueOrDefault(t.Name) <= 2 * allowed * Math.Max(t.Length, MinTensorLength));
    }
}
