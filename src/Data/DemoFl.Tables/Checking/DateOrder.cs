namespace DemoFl.Tables;

/// <summary>Infers whether a column's ambiguous dates are day-first or month-first.</summary>
internal sealed class DateOrder
{
    private bool _hasEither;
    private bool? _monthFirst;

    /// <summary>Whether further dates cannot change the result.</summary>
    public bool IsKnown { get; private set; }

    /// <summary>
    /// Whether the month comes first, from a date with a day above 12; null without such a date or without ambiguous dates.
    /// </summary>
    public bool? Shown => _hasEither ? _monthFirst : null;

    /// <summary>Whether some dates can be read in both orders, and none shows the right one.</summary>
    public bool IsAmbiguous => _hasEither && _monthFirst is null;

    public void Add(string text)
    {
        if (DateText.Read(text) is { IsDayFirst: false } date)
        {
            _hasEither |= date.MayBeEither;
            _monthFirst ??= date.MonthFirst;
            IsKnown = _hasEither && _monthFirst is not null;
        }
    }
}
