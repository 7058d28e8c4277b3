using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>Update compression by random rotation and quantisation. Both ends derive the codec from the round request alone.</summary>
internal sealed class RotatedUpdates
{
    private readonly Rotation _rotation;
    private readonly NarrowEncoding _encoding;

    /// <param name="spec">The round request.</param>
    public RotatedUpdates(RoundSpec spec)
    {
        _rotation = new Rotation(
            new CanonicalWriter("rotation").UInt128(spec.Run.Value).ToHash().ToArray().AsSpan(0, Rotation.KeySize),
            spec.Length
        );
        _encoding = new NarrowEncoding((RingWidth)spec.Encoding.RingBits, spec.Participants.Length, spec.Encoding.Clip / _rotation.Scale);
    }

    /// <summary>Encodes an update.</summary>
    /// <param name="update">The weighted update. Overwritten with the quantisation residual, in rotated coordinates.</param>
    /// <param name="left">The residual of earlier rounds; empty in the first.</param>
    /// <param name="vector">The answer's vector.</param>
    /// <returns>The number of rotated values that were clipped.</returns>
    public long Encode(Span<float> update, ReadOnlySpan<float> left, RingVector vector)
    {
        _rotation.Turn(update);
        using var rounding = new SecureRounding();
        float[]? dither = null;
        long clipped = 0;
        foreach (var (start, block) in vector.BlocksToWrite())
        {
            if (left.IsEmpty)
            {
                // Dithering makes the first update unbiased. In later rounds the residual is effectively random and serves as the dither.
                dither ??= new float[block.Length];
                _encoding.Dither(rounding, dither);
            }

            var values = update.Slice(start, block.Length);
            var added = left.IsEmpty ? dither : left[start..];
            for (int i = 0; i < values.Length; i++)
            {
                values[i] += added[i];
            }

            clipped += _encoding.Encode(values, block);
        }

        return clipped;
    }

    /// <summary>Decodes the sum of updates and multiplies it by a factor.</summary>
    public float[] Decode(RingVector sum, double factor)
    {
        var updates = new float[sum.Length];
        _encoding.Decode(sum, factor, updates);
        _rotation.TurnBack(updates);
        return updates;
    }

    /// <summary>Counts the clipped values in a part of the residual: rounding alone leaves at most half a step.</summary>
    public long ClippedIn(ReadOnlySpan<float> residual)
    {
        float half = (float)(_encoding.Unit / 2);
        long clipped = 0;
        foreach (float value in residual)
        {
            clipped += Math.Abs(value) > half ? 1 : 0;
        }

        return clipped;
    }
}
