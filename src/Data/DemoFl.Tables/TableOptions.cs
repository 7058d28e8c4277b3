using System.Text;

namespace DemoFl.Tables;

/// <summary>Parsing options for a table. Unset options are detected.</summary>
/// <param name="HasNames">Whether there is a header row.</param>
/// <param name="Mark">The decimal mark of every column.</param>
/// <param name="Encoding">The code page of a text file that is neither Unicode nor Windows-1252.</param>
/// <param name="Sheet">The sheet of a workbook.</param>
internal sealed record TableOptions(
    bool? HasNames = null,
    DecimalMark Mark = DecimalMark.Unknown,
    Encoding? Encoding = null,
    string? Sheet = null
)
{
    /// <summary>The column by which a draft or check counts persons.</summary>
    internal PersonChoice Person { get; init; } = PersonChoice.Undecided;

    /// <summary>A node's kept columns. Null outside a node, where the file has such a column like any other.</summary>
    internal IKeptColumns? Kept { get; init; }
}
