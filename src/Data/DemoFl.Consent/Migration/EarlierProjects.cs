using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Consent.Migration;

/// <summary>Makes one grant of the versions of a project that releases 1 to 9 stored as grants of their own.</summary>
internal static class EarlierProjects
{
    /// <summary>The newest approved version under the narrowest of the owner's terms, unless she has ended a later one.</summary>
    /// <param name="name">The project's name.</param>
    /// <param name="versions">Its decisions in an earlier format.</param>
    /// <exception cref="JsonException">A narrowed scope is damaged.</exception>
    public static ProjectRecord Convert(string name, IEnumerable<EarlierVersion> versions)
    {
        var record = ProjectRecord.Empty(name);
        bool acceptsMediumRisk = false;
        foreach (var (decision, stored) in versions.OrderBy(version => version.Decision.Time))
        {
            if (decision.State == RequestState.Approved)
            {
                record = record.WithApproved(decision.Ask.Id);
                acceptsMediumRisk = (bool?)stored["acceptsMediumRisk"] == true;
            }
            else if (decision.State == RequestState.Ended)
            {
                record = record.Ended();
            }

            if (stored["narrowed"].Deserialize(ConsentJson.Default.ProjectScope) is { } narrowed)
            {
                var proposed = ProjectTerms.Find(decision.Ask.Terms)!.Scope;
                var before = record.Narrowing.AppliedTo(proposed);
                record = record with { Narrowing = record.Narrowing.Changed(proposed, before, before.Within(narrowed)) };
            }
        }

        bool keepsMediumRisk = acceptsMediumRisk && record.Narrowing.Risk is null;
        return keepsMediumRisk ? record with { Narrowing = record.Narrowing with { Risk = Risk.Medium } } : record;
    }
}

/// <summary>The decision on one version of a project, with the content of its file.</summary>
internal sealed record EarlierVersion(Decision Decision, JsonNode Stored);
