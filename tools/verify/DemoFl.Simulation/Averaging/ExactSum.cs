using DemoFl.Sharing;

namespace DemoFl.Simulation;

/// <summary>The sum of <see cref="ExactAnswer"/>s, as the server decodes it with the product's <see cref="ExactEncoding"/>.</summary>
internal sealed class ExactSum(RoundSpec spec, ulong[] words)
{
    private readonly ExactEncoding _encoding = ExactAnswer.EncodingOf(spec);
    private readonly RingVector _lanes = Pack(RingWidth.Bits64, words[Ring.Dimension..]);

    public bool HoldsUpdate => spec.Purpose == RoundPurpose.Update && _encoding.Overflows(_lanes) == 0;

    public long Validators => _lanes.SignedAt(ExactAnswer.ValidatorLane);

    private ulong Count => HoldsUpdate ? words[Ring.Dimension + ExactAnswer.CountLane] : 0;

    /// <summary>The limits for the next round; null if the sum is corrupt, as an evil server's may be.</summary>
    public ValueList<int>? NextLimits()
    {
        try
        {
            int[] limits = _encoding.NextLimits(_lanes, LocalUpdate.Before, Count);
            bool isOverflow = spec.Purpose == RoundPurpose.Update && !HoldsUpdate;
            return new ValueList<int>(isOverflow ? limits.Zip(spec.Details!.Limits, Math.Max) : limits);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>The weighted mean of the parties' models.</summary>
    public float[] Mean()
    {
        float[] mean = [.. LocalUpdate.Before];
        _encoding.Apply(Pack((RingWidth)spec.RingBits, words[..Ring.Dimension]), _lanes, spec.Details!.Limits, Count, mean);
        return mean;
    }

    private static RingVector Pack(RingWidth ring, ulong[] values)
    {
        var vector = new RingVector(ring, values.Length);
        vector.AddAt(0, [.. values.SelectMany(value => BitConverter.GetBytes(value).Take((int)ring / 8))]);
        return vector;
    }
}
