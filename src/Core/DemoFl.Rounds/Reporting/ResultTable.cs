using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Reporting;

namespace DemoFl.Rounds.Reporting;

/// <summary>A table of results. A cell is a string, a number, a Boolean, or null for a value that is undefined or suppressed.</summary>
/// <param name="Name">Lower-case letters, digits and hyphens: it becomes part of a file name.</param>
/// <param name="Title">The caption.</param>
/// <param name="Columns">The headings.</param>
/// <param name="Rows">One cell per column.</param>
internal sealed record ResultTable(string Name, string Title, IReadOnlyList<string> Columns, IReadOnlyList<object?[]> Rows)
{
    /// <summary>A cell for people, to four significant digits.</summary>
    public static string TextOf(object? cell) =>
        cell switch
        {
            null or double.NaN => "",
            double number and not 0 when Math.Abs(number) < 1e-4 => number.ToString("0.0e0", CultureInfo.InvariantCulture),
            double number => NumberText.Trimmed(number),
            _ => ExactTextOf(cell),
        };

    /// <summary>A cell for programs, with every digit.</summary>
    public static string ExactTextOf(object? cell) =>
        cell switch
        {
            string text => text,
            double number when double.IsInfinity(number) => NumberText.Of(number),
            _ => JsonOf(cell)?.ToJsonString() ?? "",
        };

    /// <summary>The rows for people; null is a value that is undefined or suppressed.</summary>
    public IEnumerable<string?[]> Texts() =>
        Rows.Select(row => row.Select(cell => cell is null or double.NaN ? null : TextOf(cell)).ToArray());

    /// <summary>Writes the headings and rows as plain text.</summary>
    public void Write(TextWriter output)
    {
        var text = new TextTable([.. Columns.Select(TextTable.Printable)]);
        foreach (var row in Rows)
        {
            text.Add(row.Select(TextOf));
        }

        text.Write(output);
    }

    public JsonObject ToJson() =>
        new()
        {
            ["name"] = Name,
            ["title"] = Title,
            ["columns"] = JsonOutput.ArrayOf(Columns),
            ["rows"] = new JsonArray([.. Rows.Select(row => new JsonArray([.. row.Select(JsonOf)]))]),
        };

    private static JsonNode? JsonOf(object? cell) =>
        cell switch
        {
            null => null,
            string text => text,
            bool truth => truth,
            double number => JsonOutput.Number(number),
            _ => Convert.ToInt64(cell, CultureInfo.InvariantCulture),
        };
}
