using System.Numerics;
using System.Runtime.CompilerServices;

namespace DemoFl.Learning;

/// <summary>A sorting network that sorts one list per SIMD lane (Batcher's merge exchange; Knuth, volume 3, 5.2.2, algorithm M).</summary>
internal sealed class SortingNetwork
{
    private readonly (int Low, int High)[] _comparisons;

    /// <param name="length">The length of each list.</param>
    public SortingNetwork(int length) => _comparisons = [.. ComparisonsOf(length)];

    /// <summary>Sorts each lane in ascending order.</summary>
    /// <param name="lists">Element i holds the i-th value of every list.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Sort(Span<Vector<long>> lists)
    {
        foreach (var (low, high) in _comparisons)
        {
            var one = lists[low];
            var other = lists[high];
            lists[low] = Vector.Min(one, other);
            lists[high] = Vector.Max(one, other);
        }
    }

    private static IEnumerable<(int Low, int High)> ComparisonsOf(int length)
    {
        int top = (int)(BitOperations.RoundUpToPowerOf2((uint)length) / 2);
        for (int size = top; size > 0; size /= 2)
        {
            // Knuth's p, q, r and d are size, reach, bit and apart.
            int reach = top;
            int bit = 0;
            int apart = size;
            while (true)
            {
                for (int i = 0; i < length - apart; i++)
                {
                    if ((i & size) == bit)
                    {
                        yield return (i, i + apart);
                    }
                }

                if (reach == size)
                {
                    break;
                }

                apart = reach - size;
                reach /= 2;
                bit = size;
            }
        }
    }
}
