using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>
/// The number from which each row's draws follow. It depends on neither row order nor the run, so a rerun reveals nothing new. It is a
/// hash of the row's values, and so the same at any site. For a row with equals it also covers its rank among them, and their number,
/// without which the n-th copies at all sites would be drawn together. A new row therefore changes only the draws of its equals, unless
/// all rows must have equals: then a digest of the site's table tells apart the sites that have one copy each.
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
        var (ranks, copies) = RanksAmongEquals(hashes);
        ulong site = MustHaveEqualRows(progress) ? hashes.Aggregate(0UL, (digest, hash) => digest + hash) : 0;
        for (int row = 0; row < hashes.Length; row++)
        {
            if (copies[row] > 1 || site != 0)
            {
                ulong rankAmongCopies = ((ulong)copies[row] << 32) + (ulong)ranks[row];
                hashes[row] = Mixing.Of(Mixing.Of(hashes[row] ^ site) + rankAmongCopies);
            }
        }

        return hashes;
    }

    /// <summary>
    /// Marks one row of each person, chosen by its hash. The marked rows of any set are a lower bound on its persons, and unlike a count of
    /// distinct persons they add up over bins.
    /// </summary>
    public static bool[] OnePerPerson(FloatRows values, float[] targets, Persons persons)
    {
        ulong[] hashes = new ulong[targets.Length];
        Hash(values, targets, 0, hashes);
        bool[] isMarked = new bool[hashes.Length];
        foreach (var own in Enumerable.Range(0, hashes.Length).GroupBy(row => persons[row]))
        {
            int[] sorted = [.. own.OrderBy(row => hashes[row])];
            ulong draw = Mixing.Of(hashes[sorted[0]] ^ persons.KeyOf(sorted[0]));
            isMarked[sorted[(int)(draw % (ulong)sorted.Length)]] = true;
        }

        return isMarked;
    }

    /// <summary>Whether all sites have more rows than can differ. A small site may see no equal rows even then.</summary>
    private static bool MustHaveEqualRows(TreeProgress progress)
    {
        var objective = progress.Task.Objective;
        if (objective.IsRegression)
        {
            return false;
        }

        double possibleRows = objective.Outputs;
        for (int feature = 0; feature < progress.Features.Length; feature++)
        {
            // A numeric feature with bins to spare has about one value per bin.
            int bins = progress.BinsOf(feature);
            bool isDiscrete = progress.Features[feature].HasLevels || bins < progress.Settings.Bins / 2;
            if (!isDiscrete)
            {
                return false;
            }

            possibleRows *= bins - 1;
        }

        return possibleRows < progress.Units!.LeastRows;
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

    /// <summary>For each row, the numbers of earlier rows and of all rows with its hash.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static (int[] Ranks, int[] Copies) RanksAmongEquals(ulong[] hashes)
    {
        // A hash table holds the latest row with each hash, plus 1.
        var ranks = new int[hashes.Length];
        var latest = new int[BitOperations.RoundUpToPowerOf2((2 * (uint)hashes.Length) + 1)];
        var earlier = new int[hashes.Length];
        var copies = new int[hashes.Length];
        for (int row = 0, mask = latest.Length - 1; row < hashes.Length; row++)
        {
            int slot = (int)hashes[row] & mask;
            while (latest[slot] != 0 && hashes[latest[slot] - 1] != hashes[row])
            {
                slot = (slot + 1) & mask;
            }

            earlier[row] = latest[slot] - 1;
            latest[slot] = row + 1;
            ranks[row] = earlier[row] < 0 ? 0 : ranks[earlier[row]] + 1;
        }

        for (int row = hashes.Length - 1; row >= 0; row--)
        {
            copies[row] = Math.Max(copies[row], ranks[row] + 1);
            if (earlier[row] >= 0)
            {
                copies[earlier[row]] = copies[row];
            }
        }

        return (ranks, copies);
    }
}
