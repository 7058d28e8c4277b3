using DemoFl.Diagnostics;

namespace DemoFl.Protocol;

/// <summary>The sites whose parts two jobs reveal together, and the analyst's warning of that.</summary>
internal sealed record SiteExposure(string[] Sites, Diagnostic Warning);

/// <summary>
/// Compares the sites of one turn of a job with those of the service's other jobs. Two results over sets that differ by fewer than k_min
/// sites reveal those sites' parts. The nodes ask their owners first, and this tells the analyst and the absent sites. Not thread-safe.
/// </summary>
/// <param name="own">The job, with the sites of its earlier turns.</param>
/// <param name="jobs">The service's jobs, deleted ones included.</param>
/// <param name="reported">The sites that earlier turns have reported as exposed.</param>
internal sealed class JobComparison(ComparedJob own, IEnumerable<ComparedJob> jobs, IEnumerable<string> reported)
{
    private readonly ComparedJob[] _others = RelatedTo(own, jobs);
    private readonly HashSet<string> _reported = [.. reported];

    /// <summary>Whether a round may have only some of the job's sites.</summary>
    public required bool SamplesParties { get; init; }

    /// <summary>The only sites that the job admits; empty for any.</summary>
    public required IReadOnlyList<string> NamedSites { get; init; }

    /// <summary>The exposures that a sum over these sites would cause, that with the newest job first.</summary>
    /// <param name="sites">The sites.</param>
    /// <param name="contacts">The nodes that have tried to join in this turn, admitted or not.</param>
    private IEnumerable<SiteExposure> ExposuresOf(string[] sites, IEnumerable<string> contacts)
    {
        // The first job with these sites was reported. Since deleted jobs count, a warning for its repeats would never end.
        if (Array.Exists(_others, other => other.Sites.ToHashSet().SetEquals(Beside(other, sites, contacts))))
        {
            return [];
        }

        return from other in _others
            let difference = Difference(other, Beside(other, sites, contacts))
            where difference.Length > 0
            select new SiteExposure(difference, WarningOf(other, difference));
    }

    /// <summary>Takes the sites of all the job's sums after a commit, and returns the exposures that are not reported yet.</summary>
    /// <inheritdoc cref="ExposuresOf" path="/param"/>
    public List<SiteExposure> Review(string[] sites, IEnumerable<string> contacts)
    {
        List<SiteExposure> news = [];
        foreach (var exposure in ExposuresOf(sites, contacts))
        {
            if (!_reported.IsSupersetOf(exposure.Sites))
            {
                _reported.UnionWith(exposure.Sites);
                news.Add(exposure);
            }
        }

        return news;
    }

    /// <summary>Begins a turn, in which any site may still join. A crash may have come between the last commit and its review.</summary>
    public List<SiteExposure> ReviewEarlierTurns() => own.Sites is [] ? [] : Review(own.Sites, _others.SelectMany(other => other.Sites));

    private static ComparedJob[] RelatedTo(ComparedJob own, IEnumerable<ComparedJob> jobs) =>
        [.. jobs.Where(other => other.Sites is not [] && other.IsRelatedTo(own)).OrderByDescending(other => other.Number)];

    private static string Describe(ComparedJob other, string[] difference) =>
        other.IsHidden
            ? "together with a private job, the result can reveal a site's own part"
            : $"the sites differ from those of job {other.Number} only by {string.Join(", ", difference)}, "
                + "whose own part the difference of the two results can reveal";

    /// <summary>This job's sites, as compared with another's. A site that has joined, and is yet to be drawn, is no difference.</summary>
    private string[] Beside(ComparedJob other, string[] sites, IEnumerable<string> contacts)
    {
        var admitted = NamedSites.Count > 0 ? contacts.Intersect(NamedSites) : contacts;
        return SamplesParties ? [.. sites.Union(other.Sites.Intersect(admitted))] : sites;
    }

    /// <summary>The sites that are in only one of the sets; empty if they are enough to hide each other.</summary>
    private string[] Difference(ComparedJob other, string[] sites) =>
        [.. SiteSet.Exposed(sites, other.Sites, Math.Max(own.KMin, other.KMin)).Order(StringComparer.Ordinal)];

    private Diagnostic WarningOf(ComparedJob other, string[] difference)
    {
        string remedy = own.HasModel ? "keep the same sites or set an epsilon" : "keep the same sites";
        string subject = other.IsHidden ? "a private job" : string.Join(", ", difference);
        return TrainingCodes.JobsExposeSite.Of(subject, $"{Describe(other, difference)}. Pass on only one result, and {remedy}");
    }
}
