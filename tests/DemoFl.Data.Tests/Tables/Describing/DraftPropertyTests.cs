using System.Globalization;
using DemoFl.Tables.Tests.Schemas;

namespace DemoFl.Tables.Tests.Describing;

/// <summary>A draft accepts every table that it was made from, reads its values as written, and publishes no rare value.</summary>
[Slow]
public sealed class DraftPropertyTests : FolderTests
{
    private const string Secret = "Hermit";

    /// <summary>Each draws a cell from a generator and the site's number.</summary>
    private static readonly (string Name, Func<Random, int, object> Draw)[] Columns =
    [
        ("claim", (r, site) => Math.Round(Math.Exp(7 + ((1 + site) * Normal(r))), 2)),
        ("dose", (r, site) => site != 0 && r.Next(3) == 0 ? 0 : Math.Round(60 + (4 * Normal(r)), 1)),
        ("cholesterol", (r, _) => r.Next(5) == 0 ? 0 : r.Next(150, 300)),
        ("change", (r, site) => Math.Round(Normal(r) / Math.Abs(Normal(r)) * site, 3)),
        ("age", (r, site) => r.Next(18, 60 + (35 * site))),
        ("visits", (r, site) => (int)(Math.Abs(Normal(r)) * (0.5 + site))),
        ("score", (r, _) => r.Next(1, 6)),
        ("type", (r, site) => (int)Math.Exp(2 * r.NextDouble()) * (1 + site)),
        ("died", (r, _) => r.Next(2)),
        ("smoker", (r, _) => r.Next(2) == 0 ? "yes" : "no"),
        ("stage", (r, site) => ((string[])["I", "II", "III", "IIIA", "IV"])[(int)(Math.Pow(r.NextDouble(), 2 - (site / 2d)) * 4.2)]),
        ("ward", (r, site) => ((string[])["north", "south", "centre", "harbour"])[r.Next(2) + site]),
        ("visit", (r, _) => new DateOnly(2020, 1, 1).AddDays(r.Next(900)).ToString("O", CultureInfo.InvariantCulture)),
    ];

    private static readonly string[] Codes = ["-1", "-9", "99", "999", "9999"];
    private static readonly string[] Words = ["unknown", "not done", Secret];

    [Fact]
    public void DescribeAndExtend_DrawnTables_AreReadAsWritten() => Assert.All(Enumerable.Range(0, 40), Verify);

    private static double Normal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());

    private static string[] DrawColumn(Random random, int column, int site, int rows)
    {
        var (name, draw) = Columns[column];
        string[] cells = [.. Enumerable.Range(0, rows).Select(_ => Convert.ToString(draw(random, site), CultureInfo.InvariantCulture)!)];
        string[] odd = name == "visit" ? ["9999-12-31", "1900-01-01", .. Words] : [.. Codes, .. Words];
        if (random.Next(2) == 0 && odd[random.Next(odd.Length)] is var cell)
        {
            Array.Fill(cells, cell, 1, random.Next(1, cell == Secret ? 4 : rows / 12));
        }

        return cells;
    }

    private static void VerifyCell(SchemaField field, string cell, double value, string[] column, string where)
    {
        double number = double.TryParse(cell, CultureInfo.InvariantCulture, out double parsed) ? parsed : double.NaN;
        bool isAsWritten = field.Type switch
        {
            FieldType.Date => DateOnly.TryParse(cell, CultureInfo.InvariantCulture, out var day) && value == day.DayNumber - 719_162,
            _ when field.IsNumeric => value == number,
            _ => !double.IsNaN(value) && field.Levels[(int)value] == cell,
        };
        bool isExcused = field.HasLevels
            ? !double.IsNaN(value) && field.Levels[(int)value] == "(other)" && column.Count(c => c == cell) < 10
            : Words.Contains(cell) && double.IsNaN(value);
        Assert.True(isAsWritten || (isExcused && field.Question is not null), $"{where}: '{cell}' of {field.Name} is read as {value}.");
    }

    private void Verify(int seed)
    {
        var random = new Random(seed);
        int[] sites = [0, 1, 2];
        random.Shuffle(sites);
        string[][][] tables =
        [
            .. sites
                .Select(site => (Site: site, Rows: random.Next(60, 200)))
                .Select(s => Columns.Select((_, column) => DrawColumn(random, column, s.Site, s.Rows)).ToArray()),
        ];
        string heading = string.Join(',', Columns.Select(c => c.Name));
        string[] paths =
        [
            .. tables.Select(
                (table, i) =>
                    Folder.Write($"{i}.csv", Rows.Of(heading, table[0].Length, row => $"{string.Join(',', table.Select(c => c[row]))}"))
            ),
        ];
        var schema = TableDescription.Of(paths[0], "died");
        foreach (string path in paths[1..])
        {
            schema = SchemaExtension.Of(path, SchemaTests.Parse(schema.ToFileJson())).Schema;
        }

        Assert.DoesNotContain(Secret, schema.ToFileJson(), StringComparison.Ordinal);
        Assert.DoesNotContain(schema.Fields, f => f.Type == FieldType.Text);
        foreach (var (path, table) in paths.Zip(tables))
        {
            using var rows = SchemaRows.Open(path, SchemaTests.Parse(schema.ToJson()));
            for (int row = 0; rows.Read(); row++)
            {
                for (int i = 0; i < table.Length; i++)
                {
                    VerifyCell(schema.Fields[i], table[i][row], rows[i], table[i], $"seed {seed}");
                }
            }

            rows.Misfits.RequireNone($"seed {seed}");
        }
    }
}
