namespace DemoFl.Tables;

/// <summary>The result of parsing a cell as a number.</summary>
internal enum NumberParseResult
{
    None,
    Number,

    /// <summary>The value depends on whether the decimal mark is a point or a comma.</summary>
    Ambiguous,

    /// <summary>The cell's decimal mark differs from its column's.</summary>
    OtherMark,
}
