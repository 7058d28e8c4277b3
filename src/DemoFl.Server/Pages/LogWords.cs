using System.Globalization;
using DemoFl.Protocol;

namespace DemoFl.Relay.Pages;

/// <summary>Severities and summary lines for the console's event log.</summary>
internal static class LogWords
{
    /// <summary>An event's severity; null for events that are shown elsewhere on the page and would clutter the log.</summary>
    public static string? KindOf(CoordinatorEvent happened) =>
        happened switch
        {
            CoordinatorEvent.Aborted { IsOverflow: true } or CoordinatorEvent.Calibrated or CoordinatorEvent.Evaluated => "note",
            CoordinatorEvent.Refused { IsRepeat: true } or CoordinatorEvent.Clipped { Clipping.IsHarmless: true } => null,
            CoordinatorEvent.Dropped { IsRepeat: false, Cause: OutCause.Late or OutCause.Unheld or OutCause.Unkeyed } => "warning",
            CoordinatorEvent.PreparationLimited or CoordinatorEvent.Warning => "warning",
            CoordinatorEvent.Clipped or CoordinatorEvent.LegacyNodes or CoordinatorEvent.SgdFallback => "warning",
            CoordinatorEvent.Aborted or CoordinatorEvent.LeaderLost => "bad",
            CoordinatorEvent.Refused
            or CoordinatorEvent.WaitingForParties
            or CoordinatorEvent.WaitingForRecovery
            or CoordinatorEvent.TurnedAway
            or CoordinatorEvent.ClassicalKeys
            or CoordinatorEvent.StatisticsClipped
            or CoordinatorEvent.GroupsLost
            or CoordinatorEvent.Reorganising => "warning",
            CoordinatorEvent.Replaced or CoordinatorEvent.Resumed => "mended",
            CoordinatorEvent.LeadersSeated
            or CoordinatorEvent.KeysReady
            or CoordinatorEvent.RoundTakenUp
            or CoordinatorEvent.TenureOver
            or CoordinatorEvent.Held => "note",
            _ => null,
        };

    /// <summary>Summarises the consecutive commits since round <paramref name="first"/>.</summary>
    public static string Committed(Round first, CoordinatorEvent.Committed last)
    {
        string parties = $"{last.Intersection} of {last.Selected} parties in {Seconds(last.Took)}";
        return first == last.Round
            ? $"round {first} is committed, by {parties}"
            : $"rounds {first} to {last.Round} are committed, the last by {parties}";
    }

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.00} s");
}
