namespace DemoFl.Tables;

/// <summary>The decimal separator.</summary>
internal enum DecimalMark
{
    /// <summary>Inferred from the file.</summary>
    Unknown,

    /// <summary>As in 1,234.5.</summary>
    Point,

    /// <summary>As in 1.234,5.</summary>
    Comma,
}
