namespace DemoFl.Tables;

/// <summary>A column's data type.</summary>
internal enum FieldType
{
    /// <summary>A number.</summary>
    Number,

    /// <summary>An integer.</summary>
    Integer,

    /// <summary>A boolean.</summary>
    YesNo,

    /// <summary>One of a fixed set of categories.</summary>
    Category,

    /// <summary>A date with optional time.</summary>
    Date,

    /// <summary>Free text, not used as a feature.</summary>
    Text,
}
