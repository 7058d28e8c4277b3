using DemoFl.Sharing;

namespace DemoFl.Kernels;

/// <summary>Models before and after training, the encoding of a round, and the words of the ring that one becomes by the other.</summary>
internal sealed class Update
{
    private readonly Encoding _encoding;
    private readonly float[] _before;

    /// <param name="ring">k.</param>
    /// <param name="length">d.</param>
    /// <param name="parties">Of the round.</param>
    /// <param name="largestChange">Of a coordinate; beyond 0.25 some are clipped.</param>
    public Update(RingWidth ring, int length, int parties = 100, float largestChange = 0.3f)
    {
        _encoding = new Encoding(ring, parties, clip: 0.125, maxSampleCount: 1000);
        Words = new RingVector(ring, length);
        (_before, After) = (new float[length], new float[length]);
        var random = new Random(1);
        for (int i = 0; i < length; i++)
        {
            _before[i] = random.NextSingle() - 0.5f;
            After[i] = _before[i] + ((random.NextSingle() - 0.5f) * 2 * largestChange);
        }
    }

    public float[] After { get; }

    public RingVector Words { get; }

    public EncodeResult Encode(IRoundingSource rounding) => FixedPoint.EncodeDelta(_before, After, weight: 0.5, _encoding, rounding, Words);

    /// <summary>Takes the words for the sum of all parties and moves the model by it.</summary>
    public void Apply(ulong totalSampleCount) => FixedPoint.Apply(Words, _encoding, totalSampleCount, _before);
}
