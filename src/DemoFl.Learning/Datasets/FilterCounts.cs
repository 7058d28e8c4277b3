namespace DemoFl.Learning;

/// <summary>The effect of a row filter on the rows that have a target.</summary>
internal readonly record struct FilterCounts(int Kept, int Dropped)
{
    public static FilterCounts Of(Tables.SchemaRows rows) => new(rows.Filtered.Kept, rows.Filtered.Dropped);

    /// <summary>The refusal of a filter that singles out fewer than m rows, or null. It does not tell no rows from a few.</summary>
    /// <param name="minRows">The owner's minimum row count m.</param>
    /// <param name="guardsDifferencing">False without a disclosure log: the dropped rows show only in the difference of two jobs.</param>
    public string? Refusal(int minRows, bool guardsDifferencing) =>
        Kept < minRows || (guardsDifferencing && Dropped > 0 && Dropped < minRows)
            ? $"the filter keeps or leaves out fewer than {minRows} of its rows; change where, or leave this site out"
            : null;
}
