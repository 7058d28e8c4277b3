using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Trees;

/// <summary>
/// The number from which each row's draws follow. It depends on neither row order nor the run, so a rerun reveals nothing new. In a table
/// without equal rows it is a hash of the row's values, and so the same at any site. Otherwise it also covers the row's rank among its
/// equals, and a digest of the site's table, without which the n-th copies at all sites would be drawn together.
/// </summary>
internal static class RowIdentities
{
    public static ulong[] Of(TreeProgress progress, FloatRows values, float[] targets, Workers workers)
    {
        ulong[] hashes = new ulong[targets.Length];
        if (progress.Settings is { HeldOut: 0, RowShare: >= 1 })
        {
            return hashes;
        }

        workers.DoRows(hashes.Length, (from, to) => Hash(values, targets, from, hashes.AsSpan(from..to)));
        if (progress.Method == TableMethod.Release3)
        {
            return hashes;
        }

        int[] ranks = RanksAmongEquals(hashes);
        if (ranks.AsSpan().ContainsAnyExcept(0) || MustHaveEqualRows(progress))
        {
            ulong site = hashes.Aggregate(0UL, (digest, hash) => digest + hash);
            for (int row = 0; row < hashes.Length; row++)
            {
                hashes[row] = Mixing.Of(Mixing.Of(hashes[row] ^ site) + (ulong)ranks[row]);
            }
        }

        return hashes;
    }

    /// <summary>Whether all sites have more rows than can differ. A small site may see no equal rows even then.</summary>
    private static bool MustHaveEqualRows(TreeProgress progress)
    {
        var (objective, features) = (progress.Task.Objective, Enumerable.Range(0, progress.Features.Length));

        // A numeric feature with bins to spare has about one value per bin.
        return !objective.IsRegression
            && features.All(f => progress.Features[f].HasLevels || progress.BinsOf(f) < progress.Settings.Bins / 2)
            && features.Aggregate((double)objective.Outputs, (rows, f) => rows * (progress.BinsOf(f) - 1)) < progress.Units!.LeastRows;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int Hash(FloatRows values, float[] targets, int first, Span<ulong> hashes)
    {
        for (int i = 0; i < hashes.Length; i++)
        {
            ulong hash = Mixing.Of(BitConverter.SingleToUInt32Bits(targets[first + i]));
            foreach (float value in values[first + i])
            {
                hash = Mixing.Of(hash ^ BitConverter.SingleToUInt32Bits(float.IsNaN(value) ? float.NaN : value + 0f));
            }

            hashes[i] = hash;
        }

        return hashes.Length;
    }

    /// <summary>For each row, the number of earlier rows with its hash. A hash table holds the latest of each, plus 1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int[] RanksAmongEquals(ulong[] hashes)
    {
        var (ranks, latest) = (new int[hashes.Length], new int[BitOperations.RoundUpToPowerOf2((2 * (uint)hashes.Length) + 1)]);
        for (int row = 0, mask = latest.Length - 1; row < hashes.Length; row++)
        {
            int slot = (int)hashes[row] & mask;
            while (latest[slot] != 0 && hashes[latest[slot] - 1] != hashes[row])
            {
                slot = (slot + 1) & mask;
            }

            ranks[row] = latest[slot] == 0 ? 0 : ranks[latest[slot] - 1] + 1;
            latest[slot] = row + 1;
        }

        return ranks;
    }
}
