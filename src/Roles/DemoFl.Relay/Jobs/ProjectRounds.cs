using DemoFl.Consent;
using DemoFl.Relay.Presence;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// Keeps a job from spending rounds of its project if it cannot finish within those that are left. The nodes enforce the limit itself.
/// </summary>
internal static class ProjectRounds
{
    /// <summary>The reason why a job that has not begun does not fit; null if it does, or has no project.</summary>
    public static string? ObjectionTo(Job job, NodePresence presence)
    {
        var description = job.Description;
        if (description.ProjectRounds == 0 || ProjectTerms.Find(description.Project) is not { } terms)
        {
            return null;
        }

        var standings = presence.StandingsOf(terms.Request.Id);
        foreach (string site in description.Sites)
        {
            // A site that is offline, or has not approved yet, has at most the proposed rounds.
            var reported = standings.GetValueOrDefault(site) is { Scope: not "" } standing ? ProjectScope.Find(standing.Scope) : null;
            long left = (reported ?? terms.Scope).Limits.Rounds;
            if (description.ProjectRounds > left)
            {
                return $"The job needs {description.ProjectRounds:N0} rounds, and the project {terms.Name} has {left:N0} left at {site}. "
                    + "Lower rounds (for trees also max-depth, since each level takes a round), "
                    + "or propose the project again with a higher max-rounds.";
            }
        }

        return null;
    }
}
