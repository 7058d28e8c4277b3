using System.Globalization;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// The account of a job's wait. The job list, the job's log, the status and the console show its <see cref="Text"/>, the metrics count its
/// sites, and the schedule acts on its deadline. Immutable.
/// </summary>
/// <param name="Lack">The job's need, such as "2 of 3 parties joined".</param>
/// <param name="Sites">The sites that could end the wait, each with its reason.</param>
internal sealed record WaitAccount(string Lack, JobWait[] Sites)
{
    /// <summary>Whether every site refuses to begin the job.</summary>
    public bool IsRefused { get; init; }

    /// <summary>Advice for the analyst, or null.</summary>
    public string? Remedy { get; init; }

    /// <summary>The time from which the queue fails the job, or null. It also passes between the job's turns.</summary>
    public DateTimeOffset? GatherDeadline { get; init; }

    /// <summary>The time at which the run itself stops waiting, or null. That timer ends with the turn.</summary>
    public DateTimeOffset? RunDeadline { get; init; }

    /// <summary>The consequence of <see cref="RunDeadline"/>.</summary>
    public WaitEnd Then { get; init; }

    /// <summary>The clause that stands in for a deadline if there is neither; null for none.</summary>
    public string? WithoutDeadline { get; init; }

    /// <summary>The text without the deadline.</summary>
    public string Cause
    {
        get
        {
            string sites = SiteClauses.Of(Sites.Select(site => KeyValuePair.Create(site.Site, site.Reason)));
            return (IsRefused ? "every site refuses the job" : Lack) + sites + (Remedy is null ? "" : $"; {Remedy}");
        }
    }

    public string Text => Outlook() is { } outlook ? $"{Cause}; {outlook}" : Cause;

    /// <summary>The account once the job has given up its turn.</summary>
    public WaitAccount BetweenTurns() =>
        RunDeadline is null ? this : this with { RunDeadline = null, WithoutDeadline = "its deadline counts anew from its next turn" };

    /// <summary>States the deadline that comes first.</summary>
    private string? Outlook()
    {
        if (RunDeadline is { } deadline && (GatherDeadline is null || deadline <= GatherDeadline))
        {
            return Then switch
            {
                WaitEnd.Ends => $"the job ends at {Shown(deadline)} (party-deadline), or later if another has a turn first",
                WaitEnd.NeedsFewer => $"from {Shown(deadline)} at the latest, fewer parties are enough",
                _ => $"it continues by {Shown(deadline)} with the parties that it has",
            };
        }

        return GatherDeadline is { } last ? $"it fails after {Shown(last)} (gather-deadline)" : WithoutDeadline;
    }

    private static string Shown(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);
}
