namespace DemoFl.Tables;

/// <summary>A cell as a sheet's XML stores it.</summary>
/// <param name="Row">The 1-based row.</param>
/// <param name="Column">The 0-based column.</param>
/// <param name="IsFormula">Whether it has a formula.</param>
/// <param name="Value">The stored value or saved result; null without one.</param>
internal readonly record struct StoredCell(int Row, int Column, bool IsFormula, string? Value);
