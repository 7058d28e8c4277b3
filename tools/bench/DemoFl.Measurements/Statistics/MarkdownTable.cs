using System.Text;

namespace DemoFl.Measurements.Statistics;

/// <summary>A Markdown table builder.</summary>
internal sealed class MarkdownTable(params string[] columns)
{
    private readonly List<string[]> _rows = [columns];

    /// <summary>Adds a row.</summary>
    public void Add(params IEnumerable<string> cells) => _rows.Add([.. cells]);

    /// <summary>Formats the table with padded columns, for reading as plain text.</summary>
    public string ToAlignedString() => Joined([.. Enumerable.Range(0, _rows[0].Length).Select(WidthOf)]);

    public override string ToString() => Joined(new int[_rows[0].Length]);

    private int WidthOf(int column) => _rows.Max(row => row[column].Length);

    private string Joined(int[] widths)
    {
        var text = new StringBuilder();
        foreach (string[] row in _rows)
        {
            text.Append("| ").AppendJoin(" | ", row.Select((cell, column) => cell.PadRight(widths[column]))).Append(" |\n");
            if (row == _rows[0])
            {
                var rules = widths.Select(width => new string('-', Math.Max(3, width + 2)));
                text.Append('|').AppendJoin('|', rules).Append("|\n");
            }
        }

        return text.ToString();
    }
}
