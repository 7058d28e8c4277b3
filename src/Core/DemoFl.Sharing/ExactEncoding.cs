namespace DemoFl.Sharing;

/// <summary>
/// Fixed-point encoding of count * (W_i - W_t) with a limit per tensor (DESIGN section 6). It never clips: a party that exceeds a limit
/// makes the round's sum uniformly random, so that the round can be repeated with wider limits. Immutable and thread-safe.
/// </summary>
/// <remarks>
/// Limits are powers of two, given by their exponents. The encoding owns the last <see cref="LaneCount"/> counters: overflows, then
/// the <see cref="Magnitude"/> of each tensor's weighted update. Each value of a tensor that changed gets a secret dither of up to half a
/// float32 step.
/// </remarks>
/// <param name="parties">n_max, the number of parties selected for the round.</param>
/// <param name="tensors">The position of each tensor in the vector.</param>
internal sealed class ExactEncoding(int parties, IReadOnlyList<Range> tensors)
{
    /// <summary>A limit is 2^4 times the sum of magnitudes, rounded down to a power of two.</summary>
    private const int HeadroomBits = 4;

    /// <summary>
    /// A limit is at least 2^-18 of count * max|W|. A tensor that stood still can then move by rounding noise without an overflow, and
    /// the quantisation error stays far below the float32 resolution of its weights.
    /// </summary>
    private const int FloorBits = 18;

    /// <summary>The few double-precision operations of decoding err by less than 2^-50 of their result.</summary>
    private const int DoubleErrorBits = 50;

    private const int ComparedValues = 2048;

    /// <summary>
    /// The indices of tensors that are encoded in 64 bits, in the counters before the last <see cref="LaneCount"/>. Their part of the
    /// vector is zero. One scale in 32 bits cannot serve the variances of unscaled features, which span ten orders of magnitude.
    /// </summary>
    public IReadOnlyList<int> Wide { get; init; } = [];

    /// <summary>The number of counters for overflows and magnitudes.</summary>
    public int LaneCount => 1 + (Magnitude.Words * tensors.Count);

    /// <summary>Writes only the magnitudes of an update: the answer to a calibration round.</summary>
    /// <param name="before">W_t.</param>
    /// <param name="after">W_i.</param>
    /// <param name="count">The party's number of examples.</param>
    /// <param name="lanes">The party's counters; the last <see cref="LaneCount"/> are zero on entry.</param>
    /// <returns>count * max|W_i - W_t| of each tensor.</returns>
    /// <exception cref="NonFiniteUpdateException">Training diverged.</exception>
    public double[] WriteMagnitudes(ReadOnlySpan<float> before, ReadOnlySpan<float> after, long count, RingVector lanes)
    {
        var magnitudes = new double[tensors.Count];
        for (int t = 0; t < magnitudes.Length; t++)
        {
            magnitudes[t] = count * (double)Magnitude.OfDifference(before[tensors[t]], after[tensors[t]]);
            if (!(magnitudes[t] <= Math.ScaleB(1, Magnitude.MaxExponent)))
            {
                throw new NonFiniteUpdateException(
                    $"Tensor {t} of the update is not finite or too large: the local training diverged, try a smaller learning rate."
                );
            }

            Magnitude.Write(magnitudes[t], lanes, MagnitudeLane(lanes, t));
        }

        return magnitudes;
    }

    /// <summary>Encodes an update, or signals an overflow if it exceeds a limit.</summary>
    /// <param name="before">W_t.</param>
    /// <param name="after">W_i.</param>
    /// <param name="count">The party's number of examples.</param>
    /// <param name="limits">The exponent of each tensor's limit.</param>
    /// <param name="random">Secret random bytes.</param>
    /// <param name="dither">The source of the <see cref="Dither"/>; null for no dither.</param>
    /// <param name="vector">Receives the update.</param>
    /// <param name="lanes">The party's count and metrics, followed by <see cref="LaneCount"/> zeros.</param>
    /// <exception cref="NonFiniteUpdateException">Training diverged.</exception>
    public void Write(
        ReadOnlySpan<float> before,
        ReadOnlySpan<float> after,
        long count,
        IReadOnlyList<int> limits,
        IRoundingSource random,
        IRoundingSource? dither,
        RingVector vector,
        RingVector lanes
    )
    {
        double[] magnitudes = WriteMagnitudes(before, after, count, lanes);
        bool overflows = magnitudes.Where((magnitude, t) => magnitude > Math.ScaleB(1, limits[t])).Any();
        if (overflows)
        {
            // With zeros or clipped values, this sum minus that of the repeated round would reveal the party's update.
            foreach (var chunk in vector.Chunks)
            {
                random.Fill(chunk.Span);
            }

            random.Fill(lanes.Bytes[..(OverflowLane(lanes) * lanes.WordSize)]);
            lanes.SetAt(OverflowLane(lanes), 1);
            return;
        }

        // Decided first, because the vector may overwrite the models block by block.
        var isNonNegative = new bool[tensors.Count];
        for (int t = 0; t < tensors.Count; t++)
        {
            isNonNegative[t] = NonNegative.All(after[tensors[t]]);
        }

        var wide = WideLanes(lanes).ToDictionary();
        foreach (var (start, block) in vector.BlocksToWrite())
        {
            var parts = PartsIn(start, block.Length);
            foreach (var (t, from, to) in parts)
            {
                Encode(t, before[from..to], after[from..to], block, from - start);
            }

            foreach (var (t, from, to) in parts.Where(part => wide.ContainsKey(part.Tensor)))
            {
                Encode(t, before[from..to], after[from..to], lanes, wide[t] + from - tensors[t].Start.Value);
                block.Bytes.Slice((from - start) * block.WordSize, (to - from) * block.WordSize).Clear();
            }
        }

        void Encode(int t, ReadOnlySpan<float> old, ReadOnlySpan<float> trained, RingVector words, int offset)
        {
            var encoding = new Encoding(words.Ring, parties, limits[t]);
            FixedPoint.EncodeAt(old, trained, count, encoding, random, words, offset, dithering: magnitudes[t] > 0 ? dither : null);
            if (isNonNegative[t])
            {
                NonNegative.Keep(old, count * encoding.UnitsPerValue, words, offset);
            }
        }
    }

    /// <summary>The number of parties that overflowed. Unless it is 0, only the magnitudes of the sum have a meaning.</summary>
    /// <param name="lanes">The sum of the parties' counters.</param>
    public long Overflows(RingVector lanes) => lanes.SignedAt(OverflowLane(lanes));

    /// <summary>The sum of all parties' magnitudes of all tensors. It is 0 only if no party has changed any value.</summary>
    /// <exception cref="InvalidDataException">The counters are not a sum of magnitudes.</exception>
    internal double TotalMagnitude(RingVector lanes) =>
        Enumerable.Range(0, tensors.Count).Sum(t => Magnitude.ReadSum(lanes, MagnitudeLane(lanes, t), parties));

    /// <summary>Adds the weighted mean of the parties' updates to a model.</summary>
    /// <param name="sum">The sum of the parties' vectors, none of which overflowed.</param>
    /// <param name="lanes">The sum of the parties' counters.</param>
    /// <param name="limits">The round's limits.</param>
    /// <param name="count">The total number of examples, at least 1.</param>
    /// <param name="model">W_t; becomes W_{t+1}.</param>
    public void Apply(RingVector sum, RingVector lanes, IReadOnlyList<int> limits, ulong count, Span<float> model)
    {
        ArgumentOutOfRangeException.ThrowIfZero(count);
        foreach (var (start, block) in sum.BlocksToRead())
        {
            foreach (var (t, from, to) in PartsIn(start, block.Length))
            {
                var encoding = new Encoding(sum.Ring, parties, limits[t]);
                Add(block, from - start, encoding.Clip / encoding.MaxUnits / count, model[from..to]);
            }
        }

        foreach (var (t, lane) in WideLanes(lanes))
        {
            var encoding = new Encoding(lanes.Ring, parties, limits[t]);
            Add(lanes, lane, encoding.Clip / encoding.MaxUnits / count, model[tensors[t]]);
        }
    }

    /// <summary>The limits for the next round. Every update of this round fits them.</summary>
    /// <param name="lanes">The sum of the parties' counters.</param>
    /// <param name="model">W_t.</param>
    /// <param name="count">The total number of examples; 0 if the round did not reveal it.</param>
    /// <exception cref="InvalidDataException">The counters are not a sum of magnitudes.</exception>
    public int[] NextLimits(RingVector lanes, ReadOnlySpan<float> model, ulong count)
    {
        var limits = new int[tensors.Count];
        for (int t = 0; t < limits.Length; t++)
        {
            double limit = Math.ScaleB(Magnitude.ReadSum(lanes, MagnitudeLane(lanes, t), parties), HeadroomBits);
            double floor = Math.ScaleB(count * (double)Magnitude.OfDifference(default, model[tensors[t]]), -FloorBits);
            limits[t] = Math.Clamp(Math.ILogB(Math.Max(limit, floor)), Magnitude.MinExponent, Magnitude.MaxExponent);
        }

        return limits;
    }

    /// <summary>
    /// Adds a sum to a part of the model. In 64 bits, a value that every party lowers to zero can have an exact encoding, and the rounding
    /// error of the double-precision product alone would then make it negative.
    /// </summary>
    private static void Add(RingVector words, int offset, double step, Span<float> values)
    {
        if (words.Ring != RingWidth.Bits64)
        {
            FixedPoint.Apply(words, offset, step, values);
            return;
        }

        // In blocks, because a tensor may be the whole model.
        Span<float> before = stackalloc float[ComparedValues];
        for (int start = 0; start < values.Length; start += ComparedValues)
        {
            var block = values.Slice(start, Math.Min(ComparedValues, values.Length - start));
            block.CopyTo(before);
            FixedPoint.Apply(words, offset + start, step, block);
            for (int i = 0; i < block.Length; i++)
            {
                if (block[i] < 0 && -block[i] <= Math.ScaleB(before[i], -DoubleErrorBits))
                {
                    block[i] = 0;
                }
            }
        }
    }

    /// <summary>The part of each tensor that lies in a block of the vector.</summary>
    private IEnumerable<(int Tensor, int From, int To)> PartsIn(int start, int length)
    {
        for (int t = 0; t < tensors.Count; t++)
        {
            int from = Math.Max(start, tensors[t].Start.Value);
            int to = Math.Min(start + length, tensors[t].End.Value);
            if (from < to)
            {
                yield return (t, from, to);
            }
        }
    }

    /// <summary>Each wide tensor with its first counter.</summary>
    private IEnumerable<(int Tensor, int Lane)> WideLanes(RingVector lanes)
    {
        int lane = OverflowLane(lanes) - Wide.Sum(LengthOf);
        foreach (int tensor in Wide)
        {
            yield return (tensor, lane);
            lane += LengthOf(tensor);
        }
    }

    private int LengthOf(int tensor) => tensors[tensor].End.Value - tensors[tensor].Start.Value;

    private int OverflowLane(RingVector lanes) => lanes.Length - LaneCount;

    private int MagnitudeLane(RingVector lanes, int tensor) => OverflowLane(lanes) + 1 + (Magnitude.Words * tensor);
}
