using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Studies;

/// <summary>Shows an owner the figures of their own rows.</summary>
internal static class OwnFigures
{
    /// <summary>Tells the owner, and keeps the figures beside the disclosure log if there is one.</summary>
    public static void Deliver(OwnValidation validation, OwnerTableSource source)
    {
        source.Tell($"{source.Path}: {validation.Text}. Your own figures stay at this site.");
        Array.ForEach(LinesOf(validation), source.Tell);
        if (source.KeepsBook)
        {
            validation.AppendTo(source.Book);
        }
    }

    /// <summary>The figures as a table, indented.</summary>
    public static string[] LinesOf(OwnValidation validation)
    {
        string[][] cells = [.. CellsOf(validation)];
        var table = new TextTable(cells[0]);
        Array.ForEach(cells[1..], row => table.Add(row));
        using var text = new StringWriter();
        table.Write(text);
        return [.. text.ToString().Split(text.NewLine, StringSplitOptions.RemoveEmptyEntries).Select(line => $"      {line}")];
    }

    /// <summary>The table's headings, and then its rows.</summary>
    public static IEnumerable<string[]> CellsOf(OwnValidation validation)
    {
        yield return ["measure", $"your {validation.Rows:N0} rows", "95 % CI", "all sites"];
        foreach (var (measure, own, low, high, pooled) in validation.Figures)
        {
            yield return [measure, Text(own), low is null ? "" : $"{Text(low)} to {Text(high)}", Text(pooled)];
        }

        static string Text(double? value) => value is null ? "undefined" : ResultTable.TextOf(value);
    }
}
