using System.Text.Json.Serialization;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Recognises a table's rows in another export, whatever its format and order. It has a bottom-k (MinHash) sample of whole rows, and of
/// their projections onto a few columns, some of which survive when columns are added, dropped or updated.
/// </summary>
/// <param name="Version">The size and time of the file that was read.</param>
/// <param name="Columns">The hashes of all column names, in ascending order.</param>
/// <param name="Samples">The samples.</param>
internal sealed record TableSketch(string Version, ulong[] Columns, RowSample[] Samples)
{
    private const int MaxColumns = 64;
    private const int Windows = 16;
    private const int Buckets = 1 << 14;

    private static readonly int[] WindowWidths = [4, 8];

    public static string PathOf(string book) => $"{book}.rows";

    /// <summary>Reads a table to its end.</summary>
    /// <param name="table">The table.</param>
    /// <param name="version">Its version.</param>
    /// <param name="like">The sketch whose projections to use; null for the table's own.</param>
    public static TableSketch Of(TableReader table, string version, TableSketch? like = null)
    {
        ulong[] names = [.. table.Columns.Select(name => HashOf(string.Concat(name.Where(char.IsLetterOrDigit))))];
        ulong[] sorted = [.. names.Order()];
        var projections = like?.Samples.Select(sample => sample.Columns) ?? ProjectionsOf([.. sorted.Distinct().Take(MaxColumns)]);
        var available = projections.Where(columns => columns.All(names.Contains));
        RowSample[] samples = [.. available.Select(columns => new RowSample(columns, []))];
        int[] leading = [.. Enumerable.Range(0, Math.Min(names.Length, MaxColumns))];
        int[][] positions = Array.ConvertAll(samples, sample => sample.Columns is [] ? leading : PositionsOf(sample.Columns));
        var histograms = positions.SelectMany(columns => columns).Distinct().ToDictionary(column => column, _ => new int[Buckets]);
        ulong[] cells = new ulong[names.Length];
        while (ReadSoundRow(table))
        {
            foreach (var (column, histogram) in histograms)
            {
                cells[column] = HashOf(table, column);
                histogram[cells[column] % Buckets]++;
            }

            for (int i = 0; i < samples.Length; i++)
            {
                samples[i].Add(cells, positions[i]);
            }
        }

        double rows = Math.Max(1, table.RowsRead);
        var collisions = histograms.ToDictionary(column => column.Key, column => column.Value.Sum(count => count / rows * (count / rows)));
        foreach (var (sample, columns) in samples.Zip(positions))
        {
            sample.ChanceMatches = columns.Aggregate(rows, (matches, column) => matches * collisions[column]);
        }

        return new TableSketch(version, sorted, samples);

        int[] PositionsOf(ulong[] columns) => Array.ConvertAll(columns, name => Array.IndexOf(names, name));
    }

    /// <summary>Whether the tables share most rows of the smaller one, by the projections that both sketches have.</summary>
    public bool Overlaps(TableSketch earlier)
    {
        foreach (var sample in earlier.Samples)
        {
            bool isWholeRow = sample.Columns is [] || sample.Columns.Length == earlier.Columns.Length;
            if (Array.Find(Samples, own => own.Columns.SequenceEqual(sample.Columns))?.Overlaps(sample, isWholeRow) == true)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether this table has the columns for a projection that only the other sketch has.</summary>
    public bool LacksSamplesOf(TableSketch other) =>
        !Columns.SequenceEqual(other.Columns)
        && other.Samples.Any(sample => sample.Columns is not [] && sample.Columns.All(Columns.Contains));

    /// <summary>Skips rows with too few or too many cells, which are the job's to report.</summary>
    private static bool ReadSoundRow(TableReader table)
    {
        while (true)
        {
            int before = table.RowsRead;
            try
            {
                return table.Read();
            }
            catch (InvalidDataException) when (table.RowsRead > before)
            {
                // The reader has passed the row.
            }
        }
    }

    private static List<ulong[]> ProjectionsOf(ulong[] names)
    {
        List<ulong[]> projections =
        [
            [],
            names,
        ];
        int windows = Math.Min(Windows, names.Length);
        var widths = WindowWidths.Select(width => Math.Min(width, names.Length - 1));
        foreach (int width in widths.Where(width => width > 1).Distinct())
        {
            for (int window = 0; window < windows; window++)
            {
                projections.Add([.. Enumerable.Range(window * names.Length / windows, width).Select(i => names[i % names.Length])]);
            }
        }

        return projections;
    }

    private static ulong HashOf(TableReader table, int column)
    {
        if (table.ProblemOf(column) is not null || table.IsMissing(column))
        {
            return 0;
        }

        double number = table.PeekNumber(column);
        if (double.IsNaN(number))
        {
            return HashOf(table.TextOf(column));
        }

        // Programs export the last digits of a fraction differently.
        return Mixing.Of(BitConverter.DoubleToUInt64Bits(double.IsInteger(number) ? number : (float)number));
    }

    private static ulong HashOf(string text)
    {
        ulong hash = 1;
        foreach (char letter in text)
        {
            hash = Mixing.Of(hash ^ char.ToUpperInvariant(letter));
        }

        return hash;
    }
}

/// <summary>The smallest hashes of a table's rows, projected onto some columns.</summary>
/// <param name="Columns">The hashes of the columns' names; empty for the leading columns, whatever their names.</param>
/// <param name="Counts">The number of rows with each hash.</param>
internal sealed record RowSample(ulong[] Columns, Dictionary<uint, int> Counts)
{
    private const int Size = 256;

    /// <summary>The sample has every row whose hash is below this.</summary>
    public uint Limit { get; set; } = uint.MaxValue;

    /// <summary>The expected number of rows that equal a stranger's row, if the columns are independent.</summary>
    public double ChanceMatches { get; set; }

    /// <summary>Serial numbers are distinct and still match by chance. Dependent columns repeat more often than expected.</summary>
    private bool IdentifiesRows => ChanceMatches < 0.1 && Counts.Count >= 0.8 * Counts.Values.Sum();

    public void Add(ulong[] cells, int[] positions)
    {
        ulong combined = 0;
        foreach (int position in positions)
        {
            combined = (combined * 0x9E3779B97F4A7C15) + cells[position];
        }

        uint hash = (uint)Mixing.Of(combined);
        if (hash >= Limit)
        {
            return;
        }

        Counts[hash] = Counts.GetValueOrDefault(hash) + 1;
        if (Counts.Count > Size)
        {
            Limit = Counts.Keys.Max();
            Counts.Remove(Limit);
        }
    }

    public bool Overlaps(RowSample other, bool isWholeRow)
    {
        const int MinShared = 5;
        int own = Counts.Where(row => row.Key < other.Limit).Sum(row => row.Value);
        int others = other.Counts.Where(row => row.Key < Limit).Sum(row => row.Value);
        int shared = Counts.Sum(row => Math.Min(row.Value, other.Counts.GetValueOrDefault(row.Key)));
        if (shared < MinShared)
        {
            return false;
        }

        if (IdentifiesRows && other.IdentifiesRows)
        {
            return shared >= 0.5 * Math.Min(own, others);
        }

        // Strangers share such rows too, so nearly all of them must recur, in a table of a similar size.
        return isWholeRow && shared >= 0.9 * Math.Min(own, others) && shared >= 0.5 * Math.Max(own, others);
    }
}

/// <summary>The stored form of the files by which a disclosure log follows its data.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(TableSketch))]
[JsonSerializable(typeof(DatasetUse))]
internal sealed partial class DatasetJson : JsonSerializerContext;
