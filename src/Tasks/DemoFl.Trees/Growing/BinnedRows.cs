using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace DemoFl.Trees;

/// <summary>A party's rows as bin indices. Missing values use each feature's last bin. Immutable.</summary>
internal abstract class BinnedRows
{
    /// <summary>Quantises rows into bins.</summary>
    /// <param name="progress">Supplies the bin edges.</param>
    /// <param name="values">Row-major feature values; NaN means missing.</param>
    /// <param name="first">The first row to take.</param>
    /// <param name="rows">The number of rows.</param>
    public static BinnedRows Of(TreeProgress progress, FloatRows values, int first, int rows)
    {
        var bins = Enumerable.Range(0, progress.Features.Length).Select(progress.BinsOf);
        if (bins.All(count => count <= byte.MaxValue + 1))
        {
            return new BinnedRows<byte>(progress, values, first, rows);
        }

        return new BinnedRows<ushort>(progress, values, first, rows);
    }

    /// <summary>Accumulates the rows' gradient pairs into a histogram.</summary>
    /// <param name="rows">Indices of the rows to add.</param>
    /// <param name="pairs">Gradient and packed Hessian of every row, interleaved.</param>
    /// <param name="layout">Sampled features and their histogram offsets.</param>
    /// <param name="sums">The node's histogram.</param>
    public abstract void Sum(ReadOnlySpan<int> rows, ReadOnlySpan<long> pairs, LevelLayout layout, Span<long> sums);

    /// <summary>Stably partitions rows by a split, left rows first, and returns the left count.</summary>
    public abstract int Divide(Span<int> rows, Span<int> spare, TreeSplit split, int missing);
}

/// <summary>Binned rows with bin indices stored as the given integer type.</summary>
internal sealed unsafe class BinnedRows<T> : BinnedRows
    where T : unmanaged, IBinaryInteger<T>
{
    /// <summary>Prefetch distance in rows. A node's rows are scattered in memory.</summary>
    private const int PrefetchDistance = 12;

    /// <summary>Likewise for a partition, which spends far less time on a row.</summary>
    private const int PartitionPrefetchDistance = 48;

    private readonly T[] _bins;
    private readonly int _width;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public BinnedRows(TreeProgress progress, FloatRows values, int first, int rows)
    {
        _width = progress.Features.Length;
        _bins = new T[checked(rows * _width)];
        for (int row = 0; row < rows; row++)
        {
            var cells = values[first + row];
            for (int feature = 0; feature < cells.Length; feature++)
            {
                float value = cells[feature];
                int bin;
                if (float.IsNaN(value))
                {
                    bin = progress.BinsOf(feature) - 1;
                }
                else if (progress.Features[feature].HasLevels)
                {
                    bin = (int)value;
                }
                else
                {
                    bin = BinOf(progress.Cuts[feature], value);
                }

                _bins[(row * _width) + feature] = T.CreateTruncating(bin);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Sum(ReadOnlySpan<int> rows, ReadOnlySpan<long> pairs, LevelLayout layout, Span<long> sums)
    {
        nint count = layout.Columns.Length,
            width = _width;
        fixed (T* bins = _bins)
        fixed (
            int* offsets = layout.Offsets,
                chosen = layout.Columns,
                row = rows
        )
        fixed (
            long* pair = pairs,
                sum = sums
        )
        {
            // Two rows at a time share the look-ups of each feature. An odd last row is paired with zero.
            for (int i = 0, last = rows.Length - 1; i <= last; i += 2)
            {
                if (Sse.IsSupported && i < last - PrefetchDistance)
                {
                    Prefetch(bins, pair, width, row[i + PrefetchDistance]);
                    Prefetch(bins, pair, width, row[i + PrefetchDistance + 1]);
                }

                nint one = row[i],
                    other = row[Math.Min(i + 1, last)];
                T* oneBins = bins + (one * width),
                    otherBins = bins + (other * width);
                var onePair = Vector128.Load(pair + (2 * one));
                var otherPair = i < last ? Vector128.Load(pair + (2 * other)) : Vector128<long>.Zero;
                for (nint c = 0; c < count; c++)
                {
                    nint feature = chosen[c];
                    long* cells = sum + (2 * (nint)offsets[c]);
                    Add(cells, oneBins[feature], onePair);
                    Add(cells, otherBins[feature], otherPair);
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override int Divide(Span<int> rows, Span<int> spare, TreeSplit split, int missing)
    {
        if (rows.IsEmpty)
        {
            return 0;
        }

        byte[] goesLeft = new byte[missing + 1];
        for (int bin = 0; bin <= missing; bin++)
        {
            goesLeft[bin] = (byte)(split.IsLeft(bin, missing) ? 1 : 0);
        }

        int left = 0,
            right = 0,
            width = _width,
            count = rows.Length;
        fixed (T* bins = &_bins[split.Feature])
        fixed (
            int* row = rows,
                others = spare
        )
        fixed (byte* isLeft = goesLeft)
        {
            for (int i = 0; i < count; i++)
            {
                if (Sse.IsSupported && i < count - PartitionPrefetchDistance)
                {
                    Sse.Prefetch0(bins + ((nint)row[i + PartitionPrefetchDistance] * width));
                }

                // Branchless: writing both sides and advancing one is cheaper than a mispredicted branch.
                int own = row[i],
                    step = isLeft[int.CreateTruncating(bins[(nint)own * width])];
                row[left] = own;
                others[right] = own;
                left += step;
                right += 1 - step;
            }
        }

        spare[..right].CopyTo(rows[left..]);
        return left;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Add(long* cells, T bin, Vector128<long> pair)
    {
        long* cell = cells + (2 * (nuint)uint.CreateTruncating(bin));
        (Vector128.Load(cell) + pair).Store(cell);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Prefetch(T* bins, long* pairs, nint width, nint row)
    {
        Sse.Prefetch0(bins + (row * width));
        Sse.Prefetch0(bins + (row * width) + width - 1);
        Sse.Prefetch0(pairs + (2 * row));
    }

    /// <summary>Bin index: the number of edges at or below the value. A branchless binary search.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int BinOf(float[] edges, float value)
    {
        int bin = 0;
        for (int candidates = edges.Length + 1; candidates > 1; candidates -= candidates >> 1)
        {
            int half = candidates >> 1;
            bin += half & -(edges[bin + half - 1] <= value ? 1 : 0);
        }

        return bin;
    }
}
