using System.Text;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A file beside a table that names the mapping of its last <c>demofl data check</c>, so that it is not forgotten.</summary>
internal static class CheckedMapping
{
    /// <param name="book">The path of the table's disclosure log.</param>
    /// <param name="file">The mapping's path; null after a check without a mapping.</param>
    public static void Write(string book, string? file)
    {
        if (file is not null)
        {
            DurableFile.WriteShared(PathOf(book), stream => stream.Write(Encoding.UTF8.GetBytes(Path.GetFullPath(file))));
        }
        else if (File.Exists(PathOf(book)))
        {
            File.Delete(PathOf(book));
        }
    }

    /// <summary>Whether the remembered mapping changes a column that a check against this schema does not read.</summary>
    public static bool ChangesOtherColumns(string book, TableSchema schema)
    {
        string? file = File.Exists(PathOf(book)) ? File.ReadAllText(PathOf(book)) : null;
        if (!File.Exists(file))
        {
            return false;
        }

        var changed = TableMapping.Read(file).Fields.Where(entry => entry.Value.ChangesValues).Select(entry => entry.Key);
        return changed.Except(schema.Fields.Select(field => field.Name)).Any();
    }

    /// <summary>Refuses to read a table without a mapping if the one with which it was checked would read it otherwise.</summary>
    /// <param name="table">The table's path.</param>
    /// <param name="options">The format options that are given with it.</param>
    /// <param name="book">The disclosure log of a read-only table; null for the one beside the table.</param>
    /// <exception cref="MisfitException">The mapping is needed.</exception>
    public static void RequireNone(string table, TableOptions options, string? book = null)
    {
        if (!Path.Exists(table))
        {
            return;
        }

        string marker = PathOf(book ?? OwnerTableSource.BookOf(table, parts: 1, part: 0));
        if (!File.Exists(marker))
        {
            return;
        }

        string file = File.ReadAllText(marker);
        if (!File.Exists(file) || IsNeeded(TableMapping.Read(file), table, options))
        {
            throw new MisfitException(
                $"{table} was checked with a mapping that changes how it is read, but is given without one. Append ,mapping={file} "
                    + "to its path. If it needs none, repeat that `demofl data check` without --mapping and --out."
            )
            {
                Told =
                    "its table was checked with a mapping, but its node runs without it; its owner must restart the node with the mapping",
                IsIndependentOfRows = true,
            };
        }
    }

    private static string PathOf(string book) => $"{book}.mapping";

    private static bool IsNeeded(TableMapping mapping, string path, TableOptions options)
    {
        bool isOfAnotherSheet = mapping.Options.Sheet is { } sheet && (options.Sheet ?? sheet) != sheet;
        if (isOfAnotherSheet)
        {
            return false;
        }

        bool changesRows = mapping.KeepsTotals || mapping.KeepsFirstRow || mapping.Complete(options) != options;
        if (changesRows || mapping.Fields.Values.Any(entry => entry.ChangesValues))
        {
            return true;
        }

        var renamed = mapping.Fields.Where(entry => entry.Value.Column is not null).ToArray();
        if (renamed is [])
        {
            return false;
        }

        // A column that is merely absent is refused anyway, but another one of the field's name would be read in its place.
        using var table = TableReader.Open(path, options with { HasNames = true });
        return renamed.Any(entry => IsOtherColumn(SchemaRows.ColumnOf(table, entry.Key, mapped: null), entry.Value.Column!));

        bool IsOtherColumn(int column, string meant) => column >= 0 && column != table.IndexOf(meant);
    }
}
