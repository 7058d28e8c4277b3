namespace DemoFl.Tables;

/// <summary>A table's header.</summary>
/// <param name="Rows">Number of non-blank rows before the data.</param>
/// <param name="Names">Column names, possibly empty strings; null if the table has none.</param>
/// <param name="Width">Number of columns.</param>
/// <param name="Counts">The scikit-learn counts line, if any.</param>
internal sealed record Heading(int Rows, string[]? Names, int Width, CountsLine? Counts = null);
