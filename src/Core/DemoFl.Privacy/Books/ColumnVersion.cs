namespace DemoFl.Privacy;

/// <summary>
/// A sketch of a column for estimating how many rows have changed: row counts in <see cref="Buckets"/> buckets, by salted hash of the
/// value. Its size is constant, and the counts do not depend on file format or row order. Not thread-safe.
/// </summary>
internal sealed class ColumnVersion
{
    /// <summary>The number of hash buckets.</summary>
    public const int Buckets = 1 << BucketBits;

    private const int BucketBits = 10;

    private static readonly ulong Empty = BitConverter.DoubleToUInt64Bits(double.NaN);

    private readonly ulong _salt;
    private readonly int[] _rows;
    private StoredBuckets? _stored;

    /// <param name="salt">The same for all versions that are compared.</param>
    public ColumnVersion(ulong salt)
        : this(salt, new int[Buckets])
    {
        Blanks = (0, 0);
        Checksum = 0;
    }

    internal ColumnVersion(ulong salt, int[] rows)
    {
        _salt = salt;
        _rows = rows;
    }

    /// <summary>A salted digest of the values and their order.</summary>
    public ulong Digest { get; private set; }

    internal ReadOnlySpan<int> Rows => _rows;

    /// <summary>The numbers of zeros and of empty cells; null if a stored sketch lacks them. A missing category hashes to zero.</summary>
    internal (int Zeros, int Empties)? Blanks { get; set; }

    /// <summary>
    /// A salted sum of the values, without zeros and empty cells; null if a stored sketch lacks it. One changed value in
    /// 1,024 stays in its bucket, and only this shows the change.
    /// </summary>
    internal ulong? Checksum { get; set; }

    /// <summary>A digest of the buckets, without zeros and empty cells.</summary>
    internal ulong ValueDigest => Values(isCounted: false).Aggregate(_salt, (digest, rows) => Mixing.Of(digest + (ulong)rows));

    /// <summary>The buckets as a disclosure log stores them. Each entry rewrites the log, so they are encoded only once.</summary>
    internal StoredBuckets Stored => _stored ??= Encode();

    /// <summary>Adds a row's value, or a hash of it.</summary>
    public void Add(int row, ulong value)
    {
        _stored = null;
        ulong mixed = Mixing.Of(value ^ _salt);
        _rows[mixed >> (64 - BucketBits)]++;
        CountBlank(value);
        Checksum += IsBlank(value) ? 0 : mixed;
        Digest += Mixing.Of(mixed + (ulong)row);
    }

    /// <summary>
    /// A lower bound on the rows added, removed or modified; 0 if nothing changed. Many changes may partly cancel, but ten rarely do.
    /// </summary>
    public long ChangedRows(ColumnVersion earlier) => Math.Max(Distance(_rows, earlier._rows), LeastChanges(Checksum, earlier.Checksum));

    /// <summary>As <see cref="ChangedRows"/>, without zeros and empty cells: they add nothing to a sum, so they hide no value.</summary>
    internal long ChangedValues(ColumnVersion earlier)
    {
        bool isCounted = Blanks is not null && earlier.Blanks is not null;
        return Math.Max(Distance(Values(isCounted), earlier.Values(isCounted)), LeastChanges(Checksum, earlier.Checksum));
    }

    /// <summary>Returns 1 if two <see cref="Checksum"/>s prove a change, and otherwise 0.</summary>
    internal static int LeastChanges(ulong? one, ulong? other) => one is not null && other is not null && one != other ? 1 : 0;

    /// <summary>Whether a value is a zero or an empty cell.</summary>
    internal static bool IsBlank(ulong value) => value == 0 || value == Empty;

    internal ulong HashOfBuckets()
    {
        ulong key = 0;
        foreach (int rows in _rows)
        {
            key = Mixing.Of(key + (ulong)rows + 1);
        }

        return key;
    }

    private StoredBuckets Encode()
    {
        using var content = new MemoryStream(Buckets);
        using var writer = new BinaryWriter(content);
        Array.ForEach(_rows, writer.Write7BitEncodedInt);
        return new StoredBuckets(content.ToArray(), HashOfBuckets());
    }

    private void CountBlank(ulong value)
    {
        if (IsBlank(value) && Blanks is var (zeros, empties))
        {
            Blanks = value == 0 ? (zeros + 1, empties) : (zeros, empties + 1);
        }
    }

    /// <summary>The buckets without blanks. If those were not counted, their two buckets are cleared.</summary>
    private int[] Values(bool isCounted)
    {
        int[] rows = [.. _rows];
        ulong zero = Mixing.Of(_salt) >> (64 - BucketBits);
        ulong empty = Mixing.Of(Empty ^ _salt) >> (64 - BucketBits);
        rows[zero] -= isCounted ? Blanks!.Value.Zeros : rows[zero];
        rows[empty] -= isCounted ? Blanks!.Value.Empties : rows[empty];
        return rows;
    }

    private static long Distance(int[] rows, int[] earlier)
    {
        long more = 0,
            fewer = 0;
        for (int i = 0; i < Buckets; i++)
        {
            int change = rows[i] - earlier[i];
            more += Math.Max(0, change);
            fewer += Math.Max(0, -change);
        }

        return Math.Max(more, fewer);
    }

    internal sealed record StoredBuckets(byte[] Bytes, ulong Key);
}
