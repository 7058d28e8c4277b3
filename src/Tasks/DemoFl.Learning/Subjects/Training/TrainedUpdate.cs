using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>Encodes a party's update W_i - W_t as the round asks: exact, clipped, compressed or in the clear (DESIGN section 6).</summary>
internal sealed class TrainedUpdate(RoundSpec spec, LocalUpdate update, SpareVectors spares, ErrorFeedback feedback) : PartyAnswer
{
    public UpdateDither Dither { get; init; }

    /// <summary>min(C_i, C_max) / C_max, the weight of a clipped or compressed update.</summary>
    private double CappedWeight => (double)Math.Min(update.Result.SampleCount, spec.Encoding.MaxSampleCount) / spec.Encoding.MaxSampleCount;

    /// <summary>A large update is encoded in place, so that a party never holds more than W_t and W_i.</summary>
    internal override RingVector TakeVector(SpareVectors pool, RingWidth ring, int length) =>
        LargeVectors.IsLarge(length)
            ? RingVector.InPlaceOf(ring, update.OwnBefore ?? pool.TakeParameters(length), update.After)
            : base.TakeVector(pool, ring, length);

    /// <exception cref="NonFiniteUpdateException">Training diverged.</exception>
    public override void Write(RingVector vector, RingVector lanes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(update.Result.SampleCount);
        var counters = new TrainingLanes(spec, lanes);
        if (spec is { IsInRing: true, Details: { IsExact: true, Limits: var limits } })
        {
            // The counters first: an overflow overwrites them.
            counters.Write(update.Result, ClipStatistics(), update.HasValidationData);
            using var random = new SecureRounding();
            using var dither = Dither.Open(spec);
            new ExactEncoding(spec.Participants.Length, update.Tensors) { Wide = spec.Details.Wide.Indices }.Write(
                update.Before.Span,
                update.After,
                update.Result.SampleCount,
                limits,
                random,
                dither,
                vector,
                lanes
            );
            Release(update.After, vector);
        }
        else
        {
            long clipped =
                !spec.IsInRing ? Subtract(vector)
                : spec.Encoding.IsRotated ? Compress(vector, counters.ClippedByTensor)
                : Clip(vector, counters.ClippedByTensor);
            counters.Write(update.Result, clipped, update.HasValidationData);
        }

        Release(update.OwnBefore, vector);
    }

    /// <summary>Returns an array to the pool, unless the vector lives in it.</summary>
    private void Release(float[]? array, RingVector vector)
    {
        if (array is not null && !vector.Overlaid.Contains(array))
        {
            spares.Return(array);
        }
    }

    /// <summary>Column statistics keep their public bound: one huge column would otherwise cost all others their precision.</summary>
    private long ClipStatistics()
    {
        if (spec.Training.Stage == TrainingStage.Training)
        {
            return 0;
        }

        var before = update.Before.Span;
        var (after, clip, clipped) = (update.After, (float)spec.Encoding.Clip, 0L);
        for (int i = 0; i < after.Length; i++)
        {
            if (float.IsFinite(after[i]) && Math.Abs(after[i] - before[i]) > clip)
            {
                after[i] = before[i] + MathF.CopySign(clip, after[i] - before[i]);
                clipped++;
            }
        }

        return clipped;
    }

    private long Clip(RingVector vector, Span<long> byTensor)
    {
        using var rounding = new SecureRounding();
        var before = update.Before.Span;
        var (after, weight, clip) = (update.After, CappedWeight, spec.Encoding.Clip);
        var (encoding, clipped) = (WeightedMean.ClippedEncoding(spec), 0L);
        foreach (var (start, block) in vector.BlocksToWrite())
        {
            int end = start + block.Length;
            long inBlock = FixedPoint
                .EncodeAt(before[start..end], after.AsSpan(start..end), weight, encoding, rounding, block, 0, (start, vector))
                .ClippedCount;
            clipped += inBlock;
            for (int t = 0; inBlock > 0 && t < byTensor.Length; t++)
            {
                for (int i = Math.Max(start, update.Tensors[t].Start.Value); i < Math.Min(end, update.Tensors[t].End.Value); i++)
                {
                    byTensor[t] += Math.Abs(weight * ((double)after[i] - before[i])) > clip ? 1 : 0;
                }
            }
        }

        Release(after, vector);
        return clipped;
    }

    /// <summary>The quantisation residual overwrites W_i, whose array is then kept for error feedback.</summary>
    private long Compress(RingVector vector, Span<long> byTensor)
    {
        var before = update.Before.Span;
        var (trained, weight) = (update.After, (float)CappedWeight);
        for (int i = 0; i < trained.Length; i++)
        {
            trained[i] = weight * (trained[i] - before[i]);
            if (!float.IsFinite(trained[i]))
            {
                throw new NonFiniteUpdateException(i);
            }
        }

        var compression = new RotatedUpdates(spec);
        long clipped = compression.Encode(trained, feedback.Settled, vector);
        for (int t = 0; clipped > 0 && t < byTensor.Length; t++)
        {
            byTensor[t] = compression.ClippedIn(trained.AsSpan(update.Tensors[t]));
        }

        feedback.Keep(spec.Round, trained);
        return clipped;
    }

    /// <summary>Plain mode: the float32 difference, of which nothing is clipped.</summary>
    private long Subtract(RingVector vector)
    {
        foreach (var (start, block) in vector.BlocksToWrite())
        {
            var differences = MemoryMarshal.Cast<byte, float>(block.Bytes);
            if (PlainDifferences.Subtract(update.After.AsSpan(start), update.Before.Span[start..], differences) is >= 0 and var index)
            {
                throw new NonFiniteUpdateException(start + index);
            }
        }

        spares.Return(update.After);
        return 0;
    }
}
