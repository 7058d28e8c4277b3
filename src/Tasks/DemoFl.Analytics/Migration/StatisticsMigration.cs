using System.Text.Json;

namespace DemoFl.Analytics.Migration;

/// <summary>Statistics have had today's rounds since release 5, unless a node of an earlier release took part.</summary>
internal static class StatisticsMigration
{
    /// <exception cref="InvalidDataException">The query has begun with other rounds.</exception>
    /// <exception cref="JsonException">The content is no JSON.</exception>
    public static void RequireResumable(ReadOnlyMemory<byte> content)
    {
        using var json = JsonDocument.Parse(content);
        var state = json.RootElement;
        if (state.ValueKind != JsonValueKind.Object || !state.TryGetProperty("parties", out var parties))
        {
            return;
        }

        bool hasBegun = parties.ValueKind == JsonValueKind.Array && parties.GetArrayLength() > 0;
        bool countsSites = state.TryGetProperty("minSites", out _);
        bool hadEarlierNode = state.TryGetProperty("persons", out var persons) && $"{persons}" != "Repeats";
        if (hasBegun && (!countsSites || hadEarlierNode))
        {
            throw StudyMigration.CannotResume();
        }
    }
}
