using System.Globalization;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>
/// An owner's file, read through a schema and a mapping. Sharing stores a copy of the chosen columns in the schema's names, units and
/// categories, so no order can reach another column or an unlisted category.
/// </summary>
internal sealed class DatasetDraft
{
    private const int LeastUnticked = 10;

    private readonly string _path;
    private readonly TableSchema _schema;

    /// <param name="path">The owner's file.</param>
    /// <param name="schema">The schema; null to infer one.</param>
    /// <param name="mapping">The owner's mapping, which proposals complete; null for none.</param>
    /// <param name="columns">The columns to share; null for all that the file has.</param>
    /// <exception cref="InvalidDataException">The file is not a table, or the mapping does not fit it.</exception>
    public DatasetDraft(string path, TableSchema? schema, TableMapping? mapping, IReadOnlyCollection<string>? columns)
    {
        _path = path;
        _schema = schema ?? TableDescription.Of(path, options: mapping?.Complete(null));
        Check = schema is null ? TableCheck.Of(path, _schema, mapping) : TableCheck.WithRareAsMissing(path, _schema, mapping);
        using var rows = SchemaRows.Open(path, _schema, Check.Mapping);
        var present = _schema.Fields.Where((_, i) => rows.ColumnOf(i) != "");
        var notLearned = Check.NotLearned.Select(n => n.Column);
        var sources = _schema.Fields.Select((field, i) => (Field: field, Heading: rows.ColumnOf(i)));
        Sources = [.. sources.ExceptBy(notLearned, source => source.Field.Name)];
        using (var table = TableReader.Open(path, Check.Mapping.Complete(null)))
        {
            Headings = [.. table.Columns];
        }

        Usable = [.. present.ExceptBy(notLearned, f => f.Name)];
        Chosen = [.. Usable.Where(f => columns?.Contains(f.Name) != false)];
        TickBoxes = TickBoxesIn(rows, isInferred: schema is null);

        // An inferred schema was agreed with nobody: cells that violate it only count as missing.
        var violations = Check.Findings.Where(f => Chosen.Any(c => c.Name == f.Field));
        Problems = schema is null ? [] : [.. violations.Select(FormAdvice.Of)];
        Problems = [.. Problems, .. CodeProblems()];
        if (Chosen.Count < 2)
        {
            Problems = [.. Problems, "A model needs a target and a feature. Share at least two columns."];
        }
    }

    public TableCheck Check { get; }

    /// <summary>The file's column names.</summary>
    public IReadOnlyList<string> Headings { get; }

    /// <summary>The schema's columns, each with the file's name for it. That is empty if the file lacks it.</summary>
    public IReadOnlyList<(SchemaField Field, string Heading)> Sources { get; }

    /// <summary>The schema's columns that the file has, without identifiers and free text.</summary>
    public IReadOnlyList<SchemaField> Usable { get; }

    public IReadOnlyList<SchemaField> Chosen { get; }

    /// <summary>The chosen columns that have only yes or 1, and blanks. The copy has no or 0 for a blank, which keeps its row.</summary>
    public IReadOnlyList<SchemaField> TickBoxes { get; }

    /// <summary>Reasons why the file cannot be shared yet, each with its fix.</summary>
    public IReadOnlyList<string> Problems { get; }

    /// <summary>The chosen columns' cells as models will read them; empty where missing.</summary>
    public IEnumerable<string[]> Rows()
    {
        int[] indices = [.. Chosen.Select(f => _schema.Fields.IndexOf(f))];
        double[] blanks = [.. _schema.Fields.Select(f => TickBoxes.Contains(f) ? 0 : double.NaN)];
        using var rows = SchemaRows.Open(_path, _schema, Check.Mapping);
        rows.BelievesBounds = true;
        rows.Warns = false;
        while (rows.Read())
        {
            yield return Array.ConvertAll(indices, CellAt);
        }

        string CellAt(int field)
        {
            double value = double.IsNaN(rows[field]) ? blanks[field] : rows[field];
            return CellOf(_schema.Fields[field], value);
        }
    }

    /// <summary>Writes the copy as CSV, and returns its schema, which is published.</summary>
    /// <exception cref="InvalidDataException">There are <see cref="Problems"/>.</exception>
    public TableSchema WriteTo(string path)
    {
        if (Problems.Count > 0)
        {
            throw new InvalidDataException(string.Join(' ', Problems));
        }

        var lines = Rows().Prepend([.. Chosen.Select(f => f.Name)]);
        File.WriteAllLines(path, lines.Select(cells => string.Join(',', cells.Select(Quoted))));
        return new TableSchema([.. Chosen.Select(Published)], Chosen.LastOrDefault(f => f.IsNumeric)?.Name);
    }

    /// <summary>Writes the copy and describes it. Rows that differ only in columns that are not shared are no duplicates.</summary>
    public OwnTable TableAt(string path, string name, OwnerRules rules)
    {
        var table = OwnTable.Of(path, name, WriteTo(path), rules);
        long inFile = table.Duplicates == 0 ? 0 : DuplicateRows.CountIn(_path, Check.Mapping.Complete(null));
        return table with { Duplicates = Math.Min(table.Duplicates, inFile) };
    }

    /// <summary>A code such as -999 would be sold as a value.</summary>
    private IEnumerable<string> CodeProblems()
    {
        using var rows = SchemaRows.Open(_path, _schema, Check.Mapping);
        rows.Warns = false;
        var survey = new JobSurvey(rows, Chosen.Where(field => !field.HasLevels).Select(field => _schema.Fields.IndexOf(field)));
        while (rows.Read())
        {
            survey.Add();
        }

        return survey.UndeclaredCodes.Select(found =>
            $"'{found.Column}' has {found.Cell}, which looks like a missing-value code. Under “Map your columns”, add it to "
            + $"{FormAdvice.MissingControl}. If it is a real value, give the column \"asWritten\": true in a mapping file."
        );
    }

    /// <summary>Inference gives no indicator to the last column, which it takes for the target, so the blanks are counted here.</summary>
    private SchemaField[] TickBoxesIn(SchemaRows rows, bool isInferred)
    {
        var candidates = Chosen.Where(f => (isInferred || f.Indicator) && (f.IsNumeric || f.Type == FieldType.YesNo));
        var indices = candidates.Select(f => _schema.Fields.IndexOf(f)).ToList();
        long[] ticks = new long[_schema.Fields.Length];
        long count = 0;
        rows.Warns = false;
        while (indices.Count > 0 && rows.Read())
        {
            count++;
            indices.RemoveAll(i => rows[i] is not (1 or double.NaN));
            foreach (int i in indices.Where(i => rows[i] == 1))
            {
                ticks[i]++;
            }
        }

        var tickBoxes = indices.Where(i => ticks[i] > 0 && count - ticks[i] >= LeastUnticked);
        return [.. tickBoxes.Select(i => _schema.Fields[i])];
    }

    private static string CellOf(SchemaField field, double value)
    {
        if (double.IsNaN(value))
        {
            return "";
        }

        if (field.HasLevels)
        {
            return field.Levels[(int)value];
        }

        if (field.Type == FieldType.Date)
        {
            return DateTime.UnixEpoch.AddSeconds(Math.Round(value * TimeSpan.SecondsPerDay)).ToString("s", CultureInfo.InvariantCulture);
        }

        return value.ToString("R", CultureInfo.InvariantCulture);
    }

    private static string Quoted(string cell) =>
        cell.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-')
            ? cell
            : $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>The field without questions, descriptions and notations, which may quote the file.</summary>
    private SchemaField Published(SchemaField field) =>
        new(field.Name, field.IsNumeric && Check.Mapping.Of(field.Name).Converts ? FieldType.Number : field.Type)
        {
            Unit = field.Unit,
            Levels = field.Levels,
            Parts = field.Parts,
            Minimum = field.IsNumeric && TickBoxes.Contains(field) ? 0 : field.Minimum,
            Maximum = field.IsNumeric && TickBoxes.Contains(field) ? 1 : field.Maximum,
            Indicator = TickBoxes.Contains(field),
        };
}
