using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Trees;

/// <summary>A level round's vector, separated into validation counts and node histograms.</summary>
/// <param name="Quality">Validation counts.</param>
/// <param name="Histograms">One histogram per measured node, in layout order.</param>
internal sealed record LevelSums(ArraySegment<long> Quality, ArraySegment<long>[] Histograms)
{
    /// <summary>Creates zeroed sums.</summary>
    public static LevelSums Empty(LevelLayout layout, HistogramPool arrays) =>
        new(new long[layout.QualityLength], [.. layout.Measured.Select(_ => arrays.Take(2 * layout.Width))]);

    /// <summary>Slices a round's vector by its layout, without copying.</summary>
    public static LevelSums Of(LevelLayout layout, ArraySegment<long> sum)
    {
        var histograms = layout.Measured.Select((_, node) => sum[layout.PlaceOf(node)]);
        return new LevelSums(sum[..layout.QualityLength], [.. histograms]);
    }

    /// <summary>Adds a shard's counts or histogram to a sum.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(ReadOnlySpan<long> part, Span<long> sum)
    {
        var parts = MemoryMarshal.Cast<long, Vector<long>>(part);
        var sums = MemoryMarshal.Cast<long, Vector<long>>(sum);
        for (int i = 0; i < sums.Length; i++)
        {
            sums[i] += parts[i];
        }

        for (int i = sums.Length * Vector<long>.Count; i < sum.Length; i++)
        {
            sum[i] += part[i];
        }
    }

    /// <summary>Histogram subtraction: sibling = parent - child.</summary>
    /// <param name="parent">The parent's histogram.</param>
    /// <param name="child">One child's histogram.</param>
    /// <param name="sibling">Receives the result; may alias the parent.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Subtract(ReadOnlySpan<long> parent, ReadOnlySpan<long> child, Span<long> sibling)
    {
        var parents = MemoryMarshal.Cast<long, Vector<long>>(parent);
        var children = MemoryMarshal.Cast<long, Vector<long>>(child);
        var siblings = MemoryMarshal.Cast<long, Vector<long>>(sibling);
        for (int i = 0; i < siblings.Length; i++)
        {
            siblings[i] = parents[i] - children[i];
        }

        for (int i = siblings.Length * Vector<long>.Count; i < sibling.Length; i++)
        {
            sibling[i] = parent[i] - child[i];
        }
    }
}

/// <summary>Pool of histogram buffers. A tree needs dozens, and allocating them costs more than filling them. Not thread-safe.</summary>
internal sealed class HistogramPool
{
    private readonly Stack<long[]> _free = new();

    /// <summary>Rents a zeroed buffer.</summary>
    public ArraySegment<long> Take(int length)
    {
        if (_free.TryPop(out long[]? array) && array.Length >= length)
        {
            Array.Clear(array, 0, length);
            return new(array, 0, length);
        }

        return new long[length];
    }

    /// <summary>Returns a rented buffer to the pool.</summary>
    public void Return(ArraySegment<long> buffer) => _free.Push(buffer.Array!);
}
