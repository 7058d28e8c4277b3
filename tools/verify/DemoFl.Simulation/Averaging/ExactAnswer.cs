using System.Runtime.InteropServices;
using DemoFl.Sharing;

namespace DemoFl.Simulation;

/// <summary>A party's answer to a calibration or an exact update, written by the product's <see cref="ExactEncoding"/>.</summary>
internal sealed class ExactAnswer
{
    /// <summary>Lanes that precede the encoding's own.</summary>
    public const int CountLane = 0,
        ValidatorLane = 1,
        Counters = 2;

    /// <summary>The counters, the 64-bit tensor, the overflow counter, and four words of magnitude for each of two tensors.</summary>
    public const int LaneCount = Counters + LocalUpdate.Variances + 1 + (4 * 2);

    /// <summary>The leading words that an overflow must hide: parameters, counters and the 64-bit tensor.</summary>
    public const int SecretWords = Ring.Dimension + Counters + LocalUpdate.Variances;

    private readonly RoundSpec _spec;
    private readonly bool[] _isRandom;

    public ExactAnswer(RoundSpec spec, Resident party, LocalUpdate update, SplitMix64 randomness, SplitMix64 dithering)
    {
        _spec = spec;
        Party = party;
        Update = update;
        var vector = new RingVector((RingWidth)spec.RingBits, Ring.Dimension);
        var lanes = new RingVector(RingWidth.Bits64, LaneCount);
        var encoding = EncodingOf(spec);
        float[] before = LocalUpdate.Before;
        var random = new RecordedBytes(randomness);
        if (spec.Purpose == RoundPurpose.Calibration)
        {
            encoding.WriteMagnitudes(before, update.After, update.Count, lanes);
        }
        else
        {
            lanes.AddAt(0, MemoryMarshal.AsBytes<long>([update.Count, update.HasValidationData ? 1 : 0]));
            encoding.Write(before, update.After, update.Count, spec.Details!.Limits, random, new RecordedBytes(dithering), vector, lanes);
        }

        (RingVector Part, int At)[] words = [.. WordsOf(vector), .. WordsOf(lanes)];
        Words = [.. words.Select(word => unchecked((ulong)word.Part.SignedAt(word.At)))];
        _isRandom = [.. words.Take(SecretWords).Select(word => random.Consume(word.Part, word.At))];
    }

    public Resident Party { get; }

    public LocalUpdate Update { get; }

    public ulong[] Words { get; }

    public static bool IsAskedBy(RoundSpec spec) => spec is { IsInRing: true, Details.IsExact: true, Purpose: not RoundPurpose.Evaluation };

    public static ExactEncoding EncodingOf(RoundSpec spec) =>
        new(spec.Participants.Length, LocalUpdate.Tensors) { Wide = spec.Details!.Wide.Indices };

    /// <summary>Whether the word is a one-time pad: secret random bytes that no other word uses.</summary>
    public bool IsRandom(int word) => _isRandom[word];

    /// <summary>Whether the word is the party's true value, up to dither and rounding. A zero or a clipped value is not.</summary>
    public bool IsInput(int word)
    {
        long value = unchecked((long)Words[word]);
        if (word is >= Ring.Dimension and < Ring.Dimension + Counters)
        {
            if (word - Ring.Dimension == CountLane)
            {
                return value == Update.Count;
            }

            return value == (Update.HasValidationData ? 1 : 0);
        }

        bool isLane = word >= Ring.Dimension;
        int parameter = isLane ? word - Ring.Dimension - Counters + LocalUpdate.FirstLength : word;
        if (isLane != LocalUpdate.IsWide(_spec, parameter))
        {
            return false;
        }

        // In the 64-bit ring a unit can be finer than a double.
        double units = Update.Weighted(parameter) / LocalUpdate.Step(_spec, parameter);
        double dither = Update.WeightedDither(parameter) / LocalUpdate.Step(_spec, parameter);
        return Math.Abs(value - units) <= 1 + dither + Math.ScaleB(Math.Abs(units), -48);
    }

    private static IEnumerable<(RingVector Part, int At)> WordsOf(RingVector part) =>
        Enumerable.Range(0, part.Length).Select(at => (part, at));

    /// <summary>A seeded source that remembers its output.</summary>
    private sealed class RecordedBytes(SplitMix64 randomness) : IRoundingSource
    {
        private readonly List<byte> _unused = [];

        public void Fill(Span<byte> bytes)
        {
            foreach (ref byte value in bytes)
            {
                value = (byte)randomness.Below(256);
                _unused.Add(value);
            }
        }

        /// <summary>Whether a word is a copy of output bytes. Each byte counts once.</summary>
        public bool Consume(RingVector vector, int index)
        {
            int size = vector.ByteLength / vector.Length;
            int at = CollectionsMarshal.AsSpan(_unused).IndexOf(vector.Bytes.Slice(index * size, size));
            if (at >= 0)
            {
                _unused.RemoveRange(at, size);
            }

            return at >= 0;
        }
    }
}
