using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using DemoFl.Sharing.Registers;

namespace DemoFl.Sharing;

/// <summary>
/// Moves a register of the model's coordinates at a time, bit for bit as one after another; for rings of 16 and 32 bits, whose
/// words a double holds exactly.
/// </summary>
internal static class BlockDecoder
{
    /// <summary>Moves the model by the widest registers that this processor is fast with.</summary>
    /// <inheritdoc cref="Apply{T}"/>
    public static int Apply(RingWidth ring, ReadOnlySpan<byte> words, double step, Span<float> model) =>
        Vector512.IsHardwareAccelerated ? Apply<Doubles512>(ring, words, step, model) :
        Vector256.IsHardwareAccelerated ? Apply<Doubles256>(ring, words, step, model) :
        Apply<Doubles128>(ring, words, step, model);

    /// <summary>model += signed(words) * step for as many coordinates as fill whole registers.</summary>
    /// <typeparam name="T">The registers; every width gives the same bytes.</typeparam>
    /// <returns>How many that were.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static int Apply<T>(RingWidth ring, ReadOnlySpan<byte> words, double step, Span<float> model)
        where T : struct, IDoubles<T>
    {
        var count = model.Length - (model.Length % T.Count);
        ref var source = ref MemoryMarshal.GetReference(words[..((int)ring / 8 * count)]);
        ref var values = ref MemoryMarshal.GetReference(model);

        // 2^52 + 2^(k-1): its low bits hold whole numbers, and flipping bit k-1 of a word in two's complement adds 2^(k-1) to it.
        var bias = T.Create((1L << 52) + (1L << ((int)ring - 1)));
        var steps = T.Create(step);
        for (nuint at = 0; at < (nuint)count; at += (nuint)T.Count)
        {
            var units = (T.LoadWords(ring, ref source, at) ^ bias) - bias;
            (T.Load(ref values, at) + (units * steps)).Store(ref values, at);
        }

        return count;
    }
}
