using DemoFl.Analytics.Disclosure;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Plans;

/// <summary>
/// The pairs of groups that differ in a few persons at some site of a project, and which of them differ in at least m at all sites
/// together. Sites name their pairs in the roll call, and count them in the next round. The server sees the counts, and stores verdicts.
/// </summary>
/// <remarks>
/// The roll call's words are an invertible Bloom lookup table (Goodrich and Mitzenmacher, 2011), so the sum does not show which site has
/// named a pair. A pair that cannot be decoded is not counted, and its site asks its owner.
/// </remarks>
/// <param name="Open">The keys of <see cref="GroupDifferences"/> that the next round counts; empty after that.</param>
/// <param name="Hidden">Those whose total is at least m.</param>
internal sealed record PooledDifferences(ulong[] Open, ulong[] Hidden)
{
    /// <summary>The words that the roll call of a project's plan has after its header.</summary>
    public const int Words = Tables * Cells * CellWords;

    /// <summary>Each key has one cell in each table. That decodes about 1,200 keys.</summary>
    private const int Tables = 3;

    private const int Cells = 512;

    /// <summary>The number of keys in a cell, their sum, and the sum of their hashes.</summary>
    private const int CellWords = 3;

    /// <summary>A site's words in the roll call.</summary>
    public static long[] Name(IEnumerable<ulong> pairs)
    {
        long[] words = new long[Words];
        foreach (ulong pair in pairs.Distinct())
        {
            Add(words, pair, times: 1);
        }

        return words;
    }

    /// <summary>The pairs in the sum of a roll call; null if there are none.</summary>
    public static PooledDifferences? NamedIn(long[] sum)
    {
        long[] words = [.. sum];
        var pairs = new SortedSet<ulong>();
        int known;
        do
        {
            known = pairs.Count;
            for (int cell = 0; cell < words.Length; cell += CellWords)
            {
                // A cell with only one key gives it away, and removing that key may leave another cell with only one.
                long times = words[cell];
                ulong pair = times > 0 ? (ulong)(words[cell + 1] / times) : 0;
                if (times > 0 && words[cell + 2] == unchecked(times * (long)Mixing.Of(pair)) && pairs.Count < Tables * Cells)
                {
                    pairs.Add(pair);
                    Add(words, pair, -times);
                }
            }
        } while (pairs.Count > known);
        return pairs.Count == 0 ? null : new PooledDifferences([.. pairs], []);
    }

    /// <summary>The verdicts on the total of each open pair.</summary>
    public PooledDifferences After(long[] counts, int minRows)
    {
        var hidden = Open.Where((_, index) => counts[index] >= minRows);
        return new([], [.. hidden]);
    }

    private static void Add(long[] words, ulong pair, long times)
    {
        ulong hash = Mixing.Of(pair);
        for (int table = 0; table < Tables; table++)
        {
            int cell = CellWords * ((table * Cells) + (int)((hash >> (16 * table)) % Cells));
            words[cell] += times;
            words[cell + 1] += unchecked(times * (long)pair);
            words[cell + 2] += unchecked(times * (long)hash);
        }
    }
}
