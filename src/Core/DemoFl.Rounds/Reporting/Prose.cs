namespace DemoFl.Rounds.Reporting;

/// <summary>Parts of sentences for a report's readers.</summary>
internal static class Prose
{
    /// <summary>A list such as "a, b and c". Items beyond the limit are only counted.</summary>
    public static string List(IEnumerable<string> items, int limit = int.MaxValue)
    {
        string[] all = [.. items];
        if (all.Length - 1 > limit)
        {
            all = [.. all[..limit], $"{all.Length - limit} more"];
        }

        return all.Length > 1 ? $"{string.Join(", ", all[..^1])} and {all[^1]}" : string.Concat(all);
    }

    /// <summary>A number with its noun, such as "1 row" or "1,200 rows".</summary>
    public static string Count(long number, string noun) => number == 1 ? $"1 {noun}" : $"{number:N0} {noun}s";

    public static string Capitalised(string text) => text is "" ? "" : char.ToUpperInvariant(text[0]) + text[1..];
}
