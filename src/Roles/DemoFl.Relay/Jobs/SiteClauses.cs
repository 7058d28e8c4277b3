namespace DemoFl.Relay.Jobs;

/// <summary>Lists sites and their reasons in a text of bounded length.</summary>
internal static class SiteClauses
{
    private const int NamesShown = 10;
    private const int ReasonsShown = 5;
    private const int MaxReasonLength = 300;

    /// <summary>One clause for each reason, as in "; east, north (offline)", from the reasons by site.</summary>
    public static string Of(IEnumerable<KeyValuePair<string, string>> reasons)
    {
        var groups = reasons.GroupBy(site => site.Value, site => site.Key);
        var sorted = groups.OrderBy(group => group.Min(StringComparer.Ordinal), StringComparer.Ordinal).ToArray();
        var shown = sorted.Take(ReasonsShown).Select(group => $"; {Names([.. group])} ({Shortened(group.Key.TrimEnd('.'))})");
        int others = sorted.Skip(ReasonsShown).Sum(group => group.Count());
        return string.Concat(shown) + (others > 0 ? $"; {others} more for other reasons" : "");
    }

    public static string Names(string[] names)
    {
        string first = string.Join(", ", names.Order(StringComparer.Ordinal).Take(NamesShown));
        return names.Length > NamesShown ? $"{first} and {names.Length - NamesShown} more" : first;
    }

    private static string Shortened(string text) =>
        text.Length <= MaxReasonLength ? text : $"{string.Concat(text.EnumerateRunes().Take(MaxReasonLength))}...";
}
