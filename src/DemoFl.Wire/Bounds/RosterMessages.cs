using DemoFl.Identity;
using DemoFl.V1;

namespace DemoFl.Wire;

/// <summary>The bounds of the messages about rosters.</summary>
internal static class RosterMessages
{
    public const int MaxStrangers = 64;

    /// <exception cref="WireFormatException">The text is longer than any signed roster.</exception>
    public static string Text(string roster) =>
        roster.Length <= SignedRoster.MaxSize
            ? roster
            : throw new WireFormatException($"A roster has at most {SignedRoster.MaxSize} bytes.");

    /// <summary>A copy without unknown fields, whose names are safe to print.</summary>
    /// <exception cref="WireFormatException">The report exceeds a bound.</exception>
    public static RosterStanding Checked(RosterStanding standing) =>
        new()
        {
            Version = standing.Version,
            Waits = standing.Waits,
            Strangers = { Field.List(standing.Strangers, "roster.strangers", MaxStrangers, Name) },
        };

    /// <summary>The report in words, without its node's name; empty if there is nothing to say.</summary>
    public static string Words(RosterStanding? standing)
    {
        string?[] parts =
        [
            standing is { Strangers.Count: > 0 } ? $"its roster does not list {string.Join(", ", standing.Strangers)}" : null,
            standing is { Waits: true } ? $"its owner has not approved roster version {standing.Version}" : null,
        ];
        return string.Join("; ", parts.OfType<string>());
    }

    private static string Name(string name) =>
        NodeName.IsValid(name) ? name : throw new WireFormatException($"A node's name must have {NodeName.Rule}.");
}
