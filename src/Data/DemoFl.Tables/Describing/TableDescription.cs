using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>
/// Schema inference from one owner's file, in bounded memory: types, units and bounds. Others read the schema, so bounds are wide and
/// rounded and categories of fewer than ten persons are suppressed. Ambiguities become questions on their fields.
/// </summary>
internal static class TableDescription
{
    private const string IsItTheTarget = "The last column: is it the target? If not, put the name of the right one after 'target'.";

    /// <summary>Describes a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="target">The target column; null selects the last eligible column and adds a question.</param>
    /// <param name="options">Parsing options.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a table with a header, or lacks the target column.</exception>
    public static TableSchema Of(string path, string? target = null, TableOptions? options = null) =>
        WithNotes(path, target, options).Schema;

    /// <summary>Describes a file, with sentences for its owner about skipped rows and assumptions.</summary>
    /// <inheritdoc cref="Of(string, string?, TableOptions?)"/>
    public static (TableSchema Schema, ImmutableArray<string> Notes) WithNotes(
        string path,
        string? target = null,
        TableOptions? options = null
    )
    {
        var (schema, diagnostics) = WithDiagnostics(path, target, options);
        return (schema, [.. diagnostics.Select(diagnostic => diagnostic.Text)]);
    }

    internal static (TableSchema Schema, ImmutableArray<Diagnostic> Diagnostics) WithDiagnostics(
        string path,
        string? target,
        TableOptions? options
    )
    {
        var notes = new List<Diagnostic>();
        var columns = ColumnTally.Read(path, options, target, notes);
        if (columns.All(c => c is { Present: 0, Problem: null }))
        {
            throw new InvalidDataException($"{path}: there are no lines of data, only a header; add one example a line.");
        }

        string? named = target is null ? null : NameOf(path, columns, target);
        var identifier = IdentifierFinder.Find(columns, named);
        named ??= columns.LastOrDefault(c => c != identifier && CanBeLearned(c))?.Name;
        var fields = columns.Select(c => FieldOf(c, c == identifier, c.Name == named, isAsked: target is null));
        return (new TableSchema([.. ColumnSeries.Unified(columns, [.. fields], named)], named, identifier?.Name), [.. notes]);
    }

    /// <summary>Infers fields for columns that are not the target.</summary>
    internal static ImmutableArray<SchemaField> Of(IEnumerable<ColumnTally> columns) =>
        [.. columns.Select(c => FieldOf(c, isIdentifier: false, isTarget: false, isAsked: false))];

    private static SchemaField FieldOf(ColumnTally column, bool isIdentifier, bool isTarget, bool isAsked)
    {
        if (isIdentifier)
        {
            return new SchemaField(column.Name, FieldType.Text);
        }

        var field = FieldDraft.Of(column, isTarget);
        if (column.MayBeThousands)
        {
            // Bounds decide a decimal mark, so those of a guess would confirm it.
            field = field with { Minimum = null, Maximum = null };
        }

        field = field.AsDrafted();
        return isTarget && isAsked
            ? field with
            {
                Question = field.Question is { } other ? $"{IsItTheTarget} {other}" : IsItTheTarget,
            }
            : field;
    }

    private static bool CanBeLearned(ColumnTally column) =>
        FieldDraft.Of(column, isTarget: true).Type is not (FieldType.Text or FieldType.Date);

    private static string NameOf(string path, ColumnTally[] columns, string target)
    {
        string[] names = [.. columns.Select(c => c.Name)];
        if (names.Contains(target))
        {
            return target;
        }

        if (NameKey.FindColumn(names, target) is >= 0 and var like)
        {
            return names[like];
        }

        throw new InvalidDataException(
            $"{path}: there is no column '{target}' to use as the target; there are {string.Join(", ", names.Take(40))}."
        );
    }
}
