namespace DemoFl.Tables;

/// <summary>Collects a column's placeholder dates, such as 9999-12-31 for "not ended" and 1900-01-01 for "unknown".</summary>
internal sealed class DateCodes
{
    private const int MaxCodes = 10;

    /// <summary>An epoch is a placeholder only if all other dates are this many years later.</summary>
    private const int YearsApart = 10;

    private readonly Dictionary<string, int> _years = new(StringComparer.Ordinal);
    private int _earliest = 9999;

    /// <summary>The placeholders, as the file spells them.</summary>
    public IEnumerable<string> Found =>
        _years
            .Where(c => c.Value is not (1900 or 1970) || c.Value + YearsApart <= _earliest)
            .Select(c => c.Key)
            .Order(StringComparer.Ordinal);

    public static bool IsCandidate(DateText date)
    {
        // The order of day and month is not known yet.
        int smaller = Math.Min(date.First, date.Second);
        int larger = Math.Max(date.First, date.Second);
        return date.Year switch
        {
            0 or 1 or 2999 or 3000 or 4712 or 8888 or 9998 or 9999 => true,
            1753 or 1800 or 1900 or 1970 => smaller == 1 && larger == 1,
            1899 => smaller == 12 && larger is 30 or 31,
            2099 => smaller == 12 && larger == 31,
            _ => false,
        };
    }

    /// <summary>Whether text is a placeholder that the calendar lacks, such as 0000-00-00.</summary>
    public static bool IsUnreadable(string text) => DateText.Read(text) is { } date && IsCandidate(date) && date.Days(false) is null;

    /// <summary>Whether a placeholder lies in a year that no record has.</summary>
    public static bool IsRemote(string text) => DateText.Read(text) is { Year: <= 1 or >= 2999 };

    public void Add(string text)
    {
        if (DateText.Read(text) is not { } date)
        {
            return;
        }

        if (!IsCandidate(date))
        {
            _earliest = Math.Min(_earliest, date.Year);
        }
        else if (_years.Count < MaxCodes)
        {
            _years[text] = date.Year;
        }
    }
}
