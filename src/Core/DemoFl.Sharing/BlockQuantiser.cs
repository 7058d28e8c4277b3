using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using DemoFl.Sharing.Registers;

namespace DemoFl.Sharing;

/// <summary>
/// <see cref="Quantiser"/> for a register of coordinates at a time, bit for bit the same; for rings of 16 and 32 bits, whose units
/// are whole numbers that a double holds exactly.
/// </summary>
internal struct BlockQuantiser(Encoding encoding, double weight)
{
    private const int PageSize = 4096;

    // Added to a whole number below 2^51 in magnitude, it leaves that number in the low bits of the double.
    private const double WholeNumberBias = 3L << 51;

    // The last bit of 2^20 is worth 2^-32: with the random bits r in its low ones, less the origin, it is exactly (r + 1/2) / 2^32.
    private const double RandomBias = 1 << 20;
    private const double RandomOrigin = RandomBias - (1.0 / (1L << 33));

    // Clips before and clamps after rounding in one: scaling keeps the order of values, and a whole number is not rounded up.
    private readonly double _limit = Math.Min(encoding.Clip * encoding.UnitsPerValue, encoding.MaxUnits);

    public long ClippedCount { get; private set; }

    /// <summary>Encodes by the widest registers that this processor is fast with.</summary>
    /// <inheritdoc cref="Quantise{T}"/>
    public int Quantise(
        ReadOnlySpan<float> before, ReadOnlySpan<float> after, ReadOnlySpan<byte> random, Span<byte> words, ReadOnlySpan<float> dither) =>
        Vector512.IsHardwareAccelerated ? Quantise<Doubles512>(before, after, random, words, dither) :
        Vector256.IsHardwareAccelerated ? Quantise<Doubles256>(before, after, random, words, dither) :
        Quantise<Doubles128>(before, after, random, words, dither);

    /// <summary>Encodes as many coordinates as fill whole registers.</summary>
    /// <typeparam name="T">The registers; every width gives the same bytes.</typeparam>
    /// <param name="before">W_t, or empty for zeros.</param>
    /// <param name="after">W_i, d values.</param>
    /// <param name="random">4 random bytes for each coordinate.</param>
    /// <param name="words">Room for d words of the ring, of any alignment.</param>
    /// <param name="dither">Added to each difference; empty for none.</param>
    /// <returns>How many that were; 0 if one of them is not finite, and then the words mean nothing.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public int Quantise<T>(
        ReadOnlySpan<float> before, ReadOnlySpan<float> after, ReadOnlySpan<byte> random, Span<byte> words,
        ReadOnlySpan<float> dither = default)
        where T : struct, IDoubles<T>
    {
        var ring = encoding.Ring;
        var wordSize = (nuint)ring / 8;
        var count = after.Length - (after.Length % T.Count);

        // Slices are checked here; what is read by reference below is not.
        ref var origins = ref MemoryMarshal.GetReference(before.IsEmpty ? before : before[..count]);
        ref var values = ref MemoryMarshal.GetReference(after);
        ref var noise = ref MemoryMarshal.GetReference(dither.IsEmpty ? dither : dither[..count]);
        ref var bits = ref MemoryMarshal.GetReference(random[..(count * sizeof(uint))]);
        ref var target = ref MemoryMarshal.GetReference(words[..((int)ring / 8 * count)]);

        var (weights, clip, unitsPerValue) = (T.Create(weight), T.Create(encoding.Clip), T.Create(encoding.UnitsPerValue));
        var (least, most) = (T.Create(-_limit), T.Create(_limit));
        var (randomBias, randomOrigin) = (T.Create(RandomBias), T.Create(RandomOrigin));
        var wholeNumberBias = T.Create(WholeNumberBias);
        var (sum, clipped) = (default(T), default(T));
        for (nuint at = 0; at < (nuint)count; at += (nuint)T.Count)
        {
            AskAhead(ref Unsafe.Add(ref values, at));
            AskAhead(ref Unsafe.Add(ref target, at * wordSize));
            var delta = T.Load(ref values, at);
            if (!before.IsEmpty)
            {
                AskAhead(ref Unsafe.Add(ref origins, at));
                delta -= T.Load(ref origins, at);
            }

            if (!dither.IsEmpty)
                delta += T.Load(ref noise, at);

            var value = weights * delta;
            var scaled = value * unitsPerValue;
            if (!T.AllLess(T.Abs(scaled), most))
            {
                // Rare, since the clip range grows while more than one in a thousand reach it. What is not finite comes here, too.
                sum += delta;
                clipped = T.IncrementIfLess(clipped, clip, T.Abs(value));
                scaled = T.Clamp(scaled, least, most);
            }

            var floor = T.Floor(scaled);
            var threshold = (T.LoadWords(RingWidth.Bits32, ref bits, at) ^ randomBias) - randomOrigin;
            var units = T.IncrementIfLess(floor, threshold, scaled - floor);
            (units + wholeNumberBias).StoreWords(ring, ref target, at);
        }

        // Differences of floats are far too small to overflow a sum of doubles: it is finite when all of them are.
        if (!double.IsFinite(T.Sum(sum)))
            return 0;
        ClippedCount += (long)T.Sum(clipped);
        return count;
    }

    /// <summary>The processor does not read ahead into the next page by itself. A mere hint: it may point anywhere.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe void AskAhead<T>(ref T here)
    {
        if (Sse.IsSupported)
            Sse.Prefetch0((byte*)Unsafe.AsPointer(ref here) + PageSize);
    }
}
