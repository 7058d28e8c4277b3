namespace DemoFl.Tables;

/// <summary>A feature derived from a date.</summary>
internal enum DatePart
{
    /// <summary>Monday to Sunday, as categories.</summary>
    Weekday,

    /// <summary>January to December, as categories.</summary>
    Month,

    /// <summary>The hours 0 to 23, as categories.</summary>
    Hour,

    /// <summary>Days since 1970, as a number.</summary>
    Day,
}
