using System.Text.Json;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>A reading that a node has met, or that the owner has accepted.</summary>
/// <param name="Reading">The reading.</param>
/// <param name="Request">The ID of the request that must be approved for the reading to hold; empty if it holds by itself.</param>
internal sealed record ReadingPin(ColumnReading Reading, string Request = "");

/// <summary>
/// The names that key a column's sketches and sticky noise. A raw cell keeps the label under which it was first read, whatever later
/// schemas call it.
/// </summary>
/// <param name="Field">The first name that a schema gave the column.</param>
/// <param name="Labels">The labels of its classes, in the order in which they were met.</param>
/// <param name="Cells">The index in <paramref name="Labels"/> for the salted hash of a raw cell.</param>
internal sealed record ColumnKeys(string Field, List<string> Labels, Dictionary<ulong, int> Cells)
{
    /// <summary>The index in <see cref="Labels"/> for each category, all distinct. Adds the cells and labels that are new.</summary>
    /// <param name="categories">A schema's categories.</param>
    /// <param name="cells">The hash of one raw cell of each; null for a category without rows.</param>
    public int[] Resolve(IReadOnlyList<string> categories, ulong?[] cells)
    {
        var indices = new int[categories.Count];
        var taken = new HashSet<int>();
        for (int i = 0; i < indices.Length; i++)
        {
            indices[i] = cells[i] is { } cell && Cells.TryGetValue(cell, out int known) && taken.Add(known) ? known : -1;
        }

        for (int i = 0; i < indices.Length; i++)
        {
            for (string label = categories[i]; indices[i] < 0; label += "'")
            {
                if (!Labels.Contains(label))
                {
                    Labels.Add(label);
                }

                indices[i] = Labels.IndexOf(label) is var index && taken.Add(index) ? index : -1;
            }

            if (cells[i] is { } cell)
            {
                Cells.TryAdd(cell, indices[i]);
            }
        }

        return indices;
    }
}

/// <summary>The contents of a file of readings beside a disclosure log. Not thread-safe.</summary>
/// <param name="Pins">Oldest first.</param>
/// <param name="Keys">By the column's name in the file.</param>
internal sealed record ReadingPins(List<ReadingPin> Pins, Dictionary<string, ColumnKeys> Keys)
{
    /// <summary>The node's file, which it writes under the log's lock.</summary>
    public static string PinnedOf(string book) => $"{book}.readings";

    /// <summary>
    /// The owner's file. It holds only parts of schemas and needs no lock, so that another user than the node's can write it.
    /// </summary>
    public static string AcceptedOf(string book) => $"{book}.accepted";

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static ReadingPins Read(string path) => JsonLines.ReadWhole(path, StudyJson.Default.ReadingPins) ?? new([], []);

    /// <summary>Changes the node's file under the log's lock.</summary>
    public static void Update(OwnerBook book, string path, Action<ReadingPins> change) =>
        ExactGroup.Enter(() =>
            book.UpdateBeside(() =>
            {
                var pins = Read(PinnedOf(path));
                byte[] before = pins.ToBytes();
                change(pins);
                byte[] after = pins.ToBytes();
                if (after.SequenceEqual(before))
                {
                    return false;
                }

                JsonLines.Replace(PinnedOf(path), after, isShared: false);
                return true;
            })
        );

    /// <summary>Adds readings to the owner's file.</summary>
    public static void Accept(string book, IEnumerable<ColumnReading> readings)
    {
        var accepted = Read(AcceptedOf(book));
        bool[] added = [.. readings.Select(reading => accepted.Add(new ReadingPin(reading)))];
        if (added.Contains(true))
        {
            JsonLines.Replace(AcceptedOf(book), accepted.ToBytes(), isShared: true);
        }
    }

    /// <summary>Adds the readings of another log, and its keys if they fit. The caller holds the heir's lock.</summary>
    public static void Inherit(string earlier, string heir, bool hasSameSalt)
    {
        Accept(heir, Read(AcceptedOf(earlier)).Pins.Select(pin => pin.Reading));
        var inherited = Read(PinnedOf(earlier));
        var own = Read(PinnedOf(heir));
        inherited.Pins.ForEach(pin => own.Add(pin));
        foreach (var (column, keys) in hasSameSalt ? inherited.Keys : [])
        {
            own.Keys.TryAdd(column, keys);
        }

        JsonLines.Replace(PinnedOf(heir), own.ToBytes(), isShared: false);
    }

    /// <summary>Returns whether the pin is new.</summary>
    public bool Add(ReadingPin pin)
    {
        bool isNew = !Pins.Exists(other => other.Request == pin.Request && other.Reading.IsSameAs(pin.Reading));
        Pins.AddRange(isNew ? [pin] : []);
        return isNew;
    }

    /// <summary>A column's keys. Those of a new column are the field's name and categories.</summary>
    public ColumnKeys KeysOf(string column, SchemaField field)
    {
        if (!Keys.TryGetValue(column, out var keys))
        {
            keys = new ColumnKeys(field.Name, [.. field.Levels], []);
            Keys[column] = keys;
        }

        return keys;
    }

    private byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, StudyJson.Default.ReadingPins);
}
