using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Learning;

/// <summary>Makes 32-bit copies of vectors, for rules that read them repeatedly.</summary>
internal static class NarrowVectors
{
    /// <summary>Returns the copies, or null if a value does not fit 32 bits.</summary>
    public static ImmutableArray<int>[]? Of(ImmutableArray<long>[] vectors)
    {
        var narrow = new ImmutableArray<int>[vectors.Length];
        return Parallel
            .For(0, vectors.Length, (v, loop) =>
            {
                int[] numbers = GC.AllocateUninitializedArray<int>(vectors[v].Length);
                narrow[v] = ImmutableCollectionsMarshal.AsImmutableArray(numbers);
                if (!TryCopy(vectors[v].AsSpan(), numbers))
                {
                    loop.Stop();
                }
            })
            .IsCompleted
            ? narrow
            : null;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static bool TryCopy(ReadOnlySpan<long> numbers, Span<int> to)
    {
        for (int i = 0; i < numbers.Length; i++)
        {
            to[i] = (int)numbers[i];
            if (to[i] != numbers[i])
            {
                return false;
            }
        }

        return true;
    }
}
