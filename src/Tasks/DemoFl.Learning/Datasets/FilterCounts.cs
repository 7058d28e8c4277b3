namespace DemoFl.Learning;

/// <summary>The numbers of persons with a row that a filter keeps, and with one that it drops. Only rows with a target count.</summary>
internal readonly record struct FilterCounts(int Kept, int Dropped)
{
    /// <summary>The refusal of a filter that singles out fewer than m persons, or null. It does not tell none from a few.</summary>
    /// <param name="minRows">The owner's minimum count m.</param>
    /// <param name="guardsDifferencing">False without a disclosure log: the dropped rows show only in the difference of two jobs.</param>
    public string? Refusal(int minRows, bool guardsDifferencing) =>
        Kept < minRows || (guardsDifferencing && Dropped > 0 && Dropped < minRows)
            ? $"the filter keeps or leaves out fewer than {minRows} of its rows or persons; change where, or leave this site out"
            : null;
}
