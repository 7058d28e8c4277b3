using System.Globalization;

namespace DemoFl.Analytics.Tests.Notation;

/// <summary>A table whose columns are named like the parameters of R's functions, so that a misread argument finds one.</summary>
internal static class NotationTable
{
    public const string Schema = """
        {"fields": [
          {"name": "x", "type": "number"}, {"name": "yes", "type": "number"}, {"name": "no", "type": "number"},
          {"name": "base", "type": "number"}, {"name": "start", "type": "number"}, {"name": "time", "type": "number"},
          {"name": "event", "type": "boolean"}, {"name": "test", "type": "boolean", "trueValues": ["TRUE"], "falseValues": ["FALSE"]},
          {"name": "n", "type": "integer", "constraints": {"minimum": -2, "maximum": 9}},
          {"name": "arm", "type": "string", "categories": ["b", "a", "c"]},
          {"name": "stage", "type": "string", "categories": ["early", "middle", "late"], "categoriesOrdered": true},
          {"name": "word", "type": "string", "categories": ["north", "South", "west"]},
          {"name": "code", "type": "string", "categories": ["2", "4", "6"]},
          {"name": "day", "type": "date"}, {"name": "left", "type": "date"}]}
        """;

    private const string Header = "x,yes,no,base,start,time,event,test,n,arm,stage,word,code,day,left";

    /// <summary>The header and the rows. Many numbers equal each other or a constant, or lie halfway between two roundings.</summary>
    /// <param name="seed">Of the values.</param>
    /// <param name="rows">Their number.</param>
    /// <param name="blanks">The share of blank cells.</param>
    public static string[] Lines(int seed, int rows, double blanks)
    {
        var random = new Random(seed);
        Func<string>[] columns =
        [
            () => Number(-8, 17, per: 4),
            () => Number(-200, 400, per: 100),
            () => Number(-8, 17, per: 4),
            () => Number(3, 21, per: 2),
            () => Number(0, 40, per: 4),
            () => Number(41, 900, per: 4),
            () => OneOf("TRUE", "FALSE"),
            () => OneOf("TRUE", "FALSE"),
            () => OneOf("0", "1", "2"),
            () => OneOf("a", "b", "c"),
            () => OneOf("early", "middle", "late"),
            () => OneOf("north", "South", "west"),
            () => OneOf("2", "4", "6"),
            Day,
            Day,
        ];
        return [Header, .. Enumerable.Range(0, rows).Select(_ => string.Join(',', columns.Select(Cell)))];

        string Cell(Func<string> draw) => random.NextDouble() < blanks ? "" : draw();
        string OneOf(params string[] values) => values[random.Next(values.Length)];
        string Number(int from, int to, double per) => (random.Next(from, to) / per).ToString(CultureInfo.InvariantCulture);
        string Day() => new DateOnly(2019, 1, 1).AddDays(random.Next(1096)).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
    }
}
