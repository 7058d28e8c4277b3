using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Finds and counts the persons in whom two groups differ. Groups are known by their definitions, so all sites can count the same pair.
/// A group whose rows here are those of an earlier one is still new, because the total may have hidden that one's differences.
/// </summary>
/// <param name="vectors">The vectors of the earlier questions, then of the new ones.</param>
/// <param name="firstNew">The index of the first new question.</param>
/// <param name="persons">The table's rows by person; null if each row is a different person.</param>
internal sealed class GroupDifferences(WeightVectors vectors, int firstNew, PersonRows? persons)
{
    /// <summary>The bits of a pair's key. The rest of a word lets the sites add theirs.</summary>
    public const int KeyBits = 48;

    private readonly Dictionary<string, ulong> _hashes = [];
    private readonly Dictionary<int, int[]> _words = [];

    private IEnumerable<WeightUse> Groups => vectors.Uses.Where(use => !use.IsSample && vectors.IsIndicator(use.Vector));

    /// <summary>The groups that have most rows in common, and differ in two to m - 1 persons. The linear test finds a single one.</summary>
    public IEnumerable<Exposure> Few(int minRows)
    {
        foreach (var ofColumn in Groups.GroupBy(use => use.Column).Where(uses => uses.Any(IsNew)))
        {
            var defined = ofColumn.OrderBy(use => use.Question).DistinctBy(use => use.Definition.Text);
            WeightUse[][] groups = [.. defined.GroupBy(use => use.Vector, (_, alike) => alike.ToArray())];
            foreach (var (index, one) in groups.Index().Where(group => IsNew(group.Item[^1])))
            {
                // A pair of two new groups is met twice.
                foreach (var other in groups.Where((other, at) => at < index || !IsNew(other[^1])))
                {
                    if (FewBetween(one[0].Vector, other[0].Vector, minRows) is [_, _, ..] members)
                    {
                        int[] questions = [other[0].Question, one[^1].Question];
                        yield return new Exposure(ofColumn.Key, [.. questions.Distinct().Order()], Row: null, members.Length)
                        {
                            Members = members,
                            Pairs = [.. from a in one from b in other where IsNew(a) || IsNew(b) select KeyOf(a, b)],
                        };
                    }
                }
            }
        }
    }

    /// <summary>For each key, the persons in whom its pair differs, up to m; 0 for a pair that this site does not know.</summary>
    public long[] Count(ulong[] pairs, int minRows)
    {
        var wanted = pairs.ToHashSet();
        var counts = new Dictionary<ulong, long>();
        WeightUse[] all = [.. Groups.DistinctBy(use => use.Definition.Text)];
        foreach (var one in Groups.Where(IsNew).DistinctBy(use => use.Definition.Text))
        {
            foreach (var other in all.Where(other => wanted.Contains(KeyOf(one, other))))
            {
                // An analyst could search for two pairs with one key, so the smaller count holds.
                ulong key = KeyOf(one, other);
                long count = PersonsBetween(one.Vector, other.Vector).Take(minRows).Count();
                counts[key] = Math.Min(count, counts.GetValueOrDefault(key, count));
            }
        }

        return Array.ConvertAll(pairs, counts.GetValueOrDefault);
    }

    private bool IsNew(WeightUse use) => use.Question >= firstNew;

    private ulong KeyOf(WeightUse one, WeightUse other) => Mixing.Of(HashOf(one) + HashOf(other)) >> (64 - KeyBits);

    private ulong HashOf(WeightUse use)
    {
        string text = use.Definition.Text;
        if (!_hashes.TryGetValue(text, out ulong hash))
        {
            hash = BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
            _hashes[text] = hash;
        }

        return hash;
    }

    /// <summary>The first rows of the persons in whom two indicators differ, if they are fewer than m and the shared rows.</summary>
    private int[] FewBetween(int one, int other, int minRows)
    {
        int[] x = WordsOf(one);
        int[] y = WordsOf(other);
        long differing = 0;
        long shared = 0;
        for (int i = 0; i < x.Length; i++)
        {
            differing += int.PopCount(x[i] ^ y[i]);
            shared += int.PopCount(x[i] & y[i]);
        }

        if (differing >= (long)minRows * (persons?.MostRows ?? 1))
        {
            return [];
        }

        int[] members = [.. PersonsBetween(one, other).Take(minRows)];
        if (members.Length >= Math.Min(minRows, shared))
        {
            return [];
        }

        return persons is null ? members : Array.ConvertAll(members, person => Array.IndexOf(persons.PersonOf, person));
    }

    private IEnumerable<int> PersonsBetween(int one, int other) =>
        vectors.RowsBetween(one, other).Select(row => persons?.PersonOf[row] ?? row).Distinct();

    private int[] WordsOf(int indicator)
    {
        if (!_words.TryGetValue(indicator, out int[]? words))
        {
            var rows = vectors.RowsOf(indicator);
            words = new int[(rows.Length + 31) / 32];
            rows.CopyTo(words, 0);
            _words[indicator] = words;
        }

        return words;
    }
}
