using System.Runtime.CompilerServices;
using DemoFl.Privacy;

namespace DemoFl.Trees;

/// <summary>Row and column subsampling. A row's draws follow from the seed and its <see cref="RowIdentities"/> alone.</summary>
internal static class Subsampling
{
    private const ulong HeldOut = 0x48454C44,
        Columns = 0x434F4C53;

    /// <summary>Whether a row is held out for validation.</summary>
    public static bool IsHeldOut(ulong row, TreeSettings settings) => ShareOf(row, Mixing.Of(settings.Seed ^ HeldOut)) < settings.HeldOut;

    /// <summary>Copies the rows to <paramref name="order"/>, a boosting round's subsample first, and returns its size.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Draw(ReadOnlySpan<int> rows, ReadOnlySpan<ulong> hashes, TreeSettings settings, int round, Span<int> order)
    {
        ulong key = Mixing.Of(Mixing.Of(settings.Seed) + (ulong)round);
        double share = settings.RowShare;
        int drawn = 0;
        int last = rows.Length - 1;
        foreach (int row in rows)
        {
            int step = ShareOf(hashes[row], key) < share ? 1 : 0;
            order[drawn] = row;
            order[last] = row;
            drawn += step;
            last -= 1 - step;
        }

        return drawn;
    }

    /// <summary>Features sampled for a boosting round, ascending; at least one.</summary>
    public static int[] ColumnsOf(int count, TreeSettings settings, int round)
    {
        int[] columns = [.. Enumerable.Range(0, count)];
        int wanted = (int)Math.Clamp(Math.Round(count * settings.ColumnShare), 1, count);
        if (wanted < count)
        {
            ulong draw = Mixing.Of(settings.Seed ^ Columns) + (ulong)round;
            ulong[] order = [.. columns.Select(column => Mixing.Of(Mixing.Of(draw) + (ulong)column))];
            Array.Sort(order, columns);
            columns = [.. columns.Take(wanted).Order()];
        }

        return columns;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double ShareOf(ulong row, ulong key)
    {
        const double Step = 1.0 / (1L << 53);
        return (long)(Mixing.Of(row ^ key) >> 11) * Step;
    }
}
