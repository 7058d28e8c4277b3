using System.Globalization;
using System.Text;
using DemoFl.Rounds.Functions;
using DemoFl.Tables;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Synthetic rows that fit a schema, with independent columns, every category and no missing value. The seed is fixed, so a resumed
/// program learns the same layouts, and its calls match the stored ones.
/// </summary>
internal static class DrawnRows
{
    private const int MinRows = 300;
    private const int RowsPerCategory = 3;
    private const int Seed = 1;

    /// <summary>The width of the range of a number that lacks a bound.</summary>
    private const double OpenRange = 100;

    private const int Days = 3650;

    private static readonly DateOnly FirstDay = new(2010, 1, 1);

    /// <summary>Writes the rows as a CSV file, and returns the request with which a site's reader takes all of them.</summary>
    public static FunctionsRequest Write(FunctionsRequest request, string path)
    {
        var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(request.Schema!));
        int rows = Math.Max(MinRows, RowsPerCategory * schema.Fields.Max(field => field.Levels.Length));
        var random = new Random(Seed);
        List<string[]> columns = [];
        foreach (var (index, field) in schema.Fields.Index())
        {
            columns.Add(Draw(field, rows, random, index == schema.Identifier));
        }

        using var file = new StreamWriter(path);
        file.WriteLine(Line(schema.Fields.Select(field => field.Name)));
        for (int row = 0; row < rows; row++)
        {
            file.WriteLine(Line(columns.Select(cells => cells[row])));
        }

        // A filter could leave no drawn row, and a layout never depends on the rows.
        string plain = schema.WithFields(schema.Fields.Select(field => field.IsExcluded ? field : InPlainNotation(field))).ToFileJson();
        return request with { Schema = plain, Where = null, Complete = null, MinRows = 1 };
    }

    /// <summary>The field without the marks, formats, bounds and doubts that do not concern the drawn cells.</summary>
    private static SchemaField InPlainNotation(SchemaField field) =>
        field with
        {
            Notation = FieldNotation.Detected,
            Source = new FieldDocument { Type = field.Type == FieldType.Date ? field.Source.Type : null, Others = field.Source.Others },
            Missing = [],
            MissingRanges = [],
            Question = null,
            Minimum = null,
            Maximum = null,
            ExcludesMinimum = false,
            ExcludesMaximum = false,
        };

    private static string Line(IEnumerable<string> cells) =>
        string.Join(',', cells.Select(cell => $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\""));

    private static string[] Draw(SchemaField field, int rows, Random random, bool isKey)
    {
        string[] cells = [.. Enumerable.Range(0, rows).Select(Cell)];
        random.Shuffle(cells);
        return cells;

        string Cell(int row) =>
            field.Type switch
            {
                _ when field.HasLevels => field.Levels[row % field.Levels.Length],
                FieldType.Date => FirstDay.AddDays(isKey ? row : random.Next(Days)).ToString("O", CultureInfo.InvariantCulture),
                FieldType.Text => $"text{row + 1}",
                _ => (isKey ? row + 1 : Number(field, random)).ToString("R", CultureInfo.InvariantCulture),
            };
    }

    private static double Number(SchemaField field, Random random)
    {
        double low = field.Minimum ?? (field.Maximum is <= 0 ? field.Maximum.Value - OpenRange : 0);
        double high = field.Maximum ?? (low + OpenRange);
        if (field.Type == FieldType.Number)
        {
            return double.Lerp(low, high, random.NextDouble());
        }

        double first = field.ExcludesMinimum ? Math.Floor(low) + 1 : Math.Ceiling(low);
        double last = field.ExcludesMaximum ? Math.Ceiling(high) - 1 : Math.Floor(high);
        return Math.Floor(double.Lerp(first, last + 1, random.NextDouble()));
    }
}
