using System.Runtime.InteropServices;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Each person's side in the first split of a table, as keyed hashes. It never changes: a newcomer's side follows from the identifier
/// alone, and a person who leaves and returns is still listed. The byte arrays hold little-endian 64-bit hashes.
/// </summary>
internal sealed record StoredSplit
{
    public const int CurrentVersion = 1;

    private const int SampleSize = 1_000;

    /// <summary>A newcomer may equal a person who has left, so a few rows under another identifier mean nothing.</summary>
    private const int FewMoves = 4;
    private const double ShareOfMoves = 0.05;

    public int Version { get; init; }

    /// <summary>The key of the hashes.</summary>
    public byte[] Key { get; init; } = [];

    /// <summary>The digest of the held-out rows that had an identifier.</summary>
    public ulong Digest { get; init; }

    /// <summary>The persons who are trained on, ascending.</summary>
    public byte[] Training { get; init; } = [];

    /// <summary>The persons who are held out, ascending.</summary>
    public byte[] HeldOut { get; init; } = [];

    /// <summary>Pairs of a training row's values and its person, for some rows that had no equal.</summary>
    public byte[] Sample { get; init; } = [];

    /// <summary>Whether a file had all parts of this version.</summary>
    public bool IsWhole() =>
        Key is { Length: KeyedHashes.KeyBytes } && Training is { Length: > 0 } && HeldOut is not null && Sample is not null;

    /// <param name="split">The table's first split.</param>
    /// <param name="persons">The person of each row.</param>
    /// <param name="values">A hash of each row's values.</param>
    public static StoredSplit Of(RowSplit split, Persons persons, ulong[] values)
    {
        byte[] key = KeyedHashes.NewKey();
        ulong[] personOf = HashPersons(key, persons);
        int[] sampled = DistinctRows(split.Train.Where(persons.HasIdentifier), values);
        ulong[] sampledValues = KeyedHashes.Of(key, Array.ConvertAll(sampled, row => values[row]));
        var pairs = sampled.SelectMany((row, i) => new[] { sampledValues[i], personOf[row] });
        var identified = split.Test.Where(persons.HasIdentifier);
        return new StoredSplit
        {
            Version = CurrentVersion,
            Key = key,
            Digest = RowSplit.DigestOf(identified.Select(row => values[row])),
            Training = PersonsOf(split.Train),
            HeldOut = PersonsOf(split.Test),
            Sample = BytesOf([.. pairs]),
        };

        byte[] PersonsOf(int[] rows)
        {
            ulong[] hashes = Array.ConvertAll(rows, row => personOf[row]);
            Array.Sort(hashes);
            var once = hashes.Where((hash, i) => i == 0 || hash != hashes[i - 1]);
            return BytesOf([.. once]);
        }
    }

    /// <summary>The split of the table's present rows; null if the identifiers no longer mean the same persons.</summary>
    /// <param name="persons">The person of each row.</param>
    /// <param name="values">A hash of each row's values; empty if they are not known.</param>
    /// <param name="testShare">The chance that a newcomer is held out.</param>
    /// <param name="seed">The seed of the first split.</param>
    public RowSplit? Apply(Persons persons, ulong[] values, double testShare, ulong seed)
    {
        ulong[] personOf = HashPersons(Key, persons);
        bool[] isHeldOut = new bool[persons.Rows];
        bool knowsAnybody = false;
        for (int row = 0; row < persons.Rows; row++)
        {
            bool? wasHeldOut = SideOf(personOf[row]);
            isHeldOut[row] = wasHeldOut ?? HoldOut.DrawsNewcomer(persons.KeyOf(row), testShare, seed);
            knowsAnybody |= wasHeldOut is not null && persons.HasIdentifier(row);
        }

        var (train, test) = HoldOut.Deal(isHeldOut, seed);
        if (!knowsAnybody || train is [] || AreRenumbered(personOf, values))
        {
            return null;
        }

        // A row without an identifier keeps its side only while it keeps its position, so the digest shows whether it has.
        var anonymous = test.Where(row => row < values.Length && !persons.HasIdentifier(row));
        ulong ofAnonymous = RowSplit.DigestOf(anonymous.Select(row => values[row]));
        return new RowSplit(train, test) { StoredDigest = Digest + ofAnonymous };
    }

    private static ulong[] HashPersons(byte[] key, Persons persons)
    {
        ulong[] identifiers = [.. Enumerable.Range(0, persons.Rows).Select(persons.KeyOf)];
        return KeyedHashes.Of(key, identifiers);
    }

    /// <summary>Those of the first candidates whose values no other row has.</summary>
    private static int[] DistinctRows(IEnumerable<int> candidates, ulong[] values)
    {
        int[] first = [.. candidates.Take(SampleSize)];
        var wanted = first.Select(row => values[row]).ToHashSet();
        var copies = values.Where(wanted.Contains).CountBy(hash => hash).ToDictionary();
        return Array.FindAll(first, row => copies[values[row]] == 1);
    }

    private static byte[] BytesOf(ulong[] hashes) => MemoryMarshal.AsBytes(hashes.AsSpan()).ToArray();

    private static ReadOnlySpan<ulong> HashesIn(byte[] bytes) => MemoryMarshal.Cast<byte, ulong>(bytes);

    /// <summary>Whether a person was held out; null for a newcomer.</summary>
    private bool? SideOf(ulong person)
    {
        if (HashesIn(Training).BinarySearch(person) >= 0)
        {
            return false;
        }

        return HashesIn(HeldOut).BinarySearch(person) >= 0 ? true : null;
    }

    /// <summary>Whether the sampled rows are still there under other identifiers, as when each export numbers its patients anew.</summary>
    private bool AreRenumbered(ulong[] personOf, ulong[] values)
    {
        var pairs = HashesIn(Sample);
        Dictionary<ulong, ulong> earlierPersonOf = [];
        for (int i = 0; i + 1 < pairs.Length; i += 2)
        {
            earlierPersonOf[pairs[i]] = pairs[i + 1];
        }

        HashSet<ulong> present = [];
        HashSet<ulong> unmoved = [];
        foreach (var (row, hash) in KeyedHashes.Of(Key, values).Index())
        {
            if (earlierPersonOf.TryGetValue(hash, out ulong person))
            {
                present.Add(hash);
                if (person == personOf[row])
                {
                    unmoved.Add(hash);
                }
            }
        }

        int moved = present.Count - unmoved.Count;
        return moved > Math.Max(FewMoves, ShareOfMoves * earlierPersonOf.Count);
    }
}
