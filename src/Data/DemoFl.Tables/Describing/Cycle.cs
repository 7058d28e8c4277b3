using System.Collections.Immutable;
using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Detects cyclic columns such as hours and months. Their values wrap around, so they are treated as categories.</summary>
internal static class Cycle
{
    private static readonly (string[] Names, int[] Firsts, int Length)[] Known =
    [
        (["hour", "hr"], [0, 1], 24),
        (["month", "mnth"], [0, 1], 12),
        (["weekday", "wday", "dow"], [0, 1], 7),
        (["quarter"], [0, 1], 4),
        (["season"], [0, 1], 4),
        (["dayofweek"], [0, 1], 7),
        (["hourofday"], [0, 1], 24),
        (["monthofyear"], [0, 1], 12),
    ];

    /// <summary>All categories of the cycle that matches the column's name and values; empty if none does.</summary>
    public static ImmutableArray<string> Of(string name, NumberSpread numbers)
    {
        string key = NameWords.Joined(name),
            last = NameWords.Of(name).LastOrDefault("");
        var (_, firsts, length) = Array.Find(Known, k => k.Names.Contains(key) || k.Names.Contains(last));
        if (length == 0 || numbers.Distinct < 2 || numbers.Values.Any(v => v != Math.Floor(v)))
        {
            return [];
        }

        int first = firsts.FirstOrDefault(f => numbers.Lowest >= f && numbers.Highest < f + length, -1);
        return first < 0 ? [] : [.. Enumerable.Range(first, length).Select(v => v.ToString(CultureInfo.InvariantCulture))];
    }
}
