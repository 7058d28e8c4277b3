using System.Globalization;
using System.Text;

namespace DemoFl.Tables;

/// <summary>
/// The first line of scikit-learn's bundled files: row count, feature count and class names, as in <c>569,30,malignant,benign</c>.
/// </summary>
/// <param name="Rows">Number of examples.</param>
/// <param name="Features">Number of columns, excluding the label.</param>
/// <param name="Classes">The names of the classes.</param>
internal sealed record CountsLine(int Rows, int Features, string[] Classes)
{
    /// <summary>Null for any other line.</summary>
    public static CountsLine? Read(Row row)
    {
        if (
            row.Count < 4
            || ParseInteger(row[0]) is not { } rows
            || ParseInteger(row[1]) is not { } features
            || features >= TableReader.MaxColumns
        )
        {
            return null;
        }

        string[] classes = [.. Enumerable.Range(2, row.Count - 2).Select(i => CellText.Of(row[i]))];
        return Array.Exists(classes, c => float.TryParse(c, NumberStyles.Float, CultureInfo.InvariantCulture, out _))
            ? null
            : new CountsLine(rows, features, classes);
    }

    private static int? ParseInteger(ReadOnlySpan<byte> cell) =>
        int.TryParse(Encoding.Latin1.GetString(cell), NumberStyles.None, CultureInfo.InvariantCulture, out int value) ? value : null;
}
