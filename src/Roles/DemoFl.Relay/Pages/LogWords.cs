using System.Globalization;

namespace DemoFl.Relay.Pages;

/// <summary>Severities and summary lines for the console's event log.</summary>
internal static class LogWords
{
    /// <summary>An event's severity; null for diagnostics, which have their own, and for events that the page shows elsewhere.</summary>
    public static string? KindOf(CoordinatorEvent happened) =>
        happened switch
        {
            CoordinatorEvent.Aborted { IsOverflow: true } or CoordinatorEvent.Calibrated or CoordinatorEvent.Evaluated => "note",
            CoordinatorEvent.Refused { IsRepeat: true } => null,
            CoordinatorEvent.Dropped { IsRepeat: false, Cause: OutCause.Late or OutCause.Unheld or OutCause.Unkeyed } => "warning",
            CoordinatorEvent.Aborted or CoordinatorEvent.LeaderLost => "bad",
            CoordinatorEvent.Refused
            or CoordinatorEvent.WaitingForParties
            or CoordinatorEvent.WaitingForRecovery
            or CoordinatorEvent.TurnedAway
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
