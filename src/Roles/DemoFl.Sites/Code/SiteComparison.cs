using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Privacy;

namespace DemoFl.Sites;

/// <summary>
/// A job's named sites against those with which the dataset was summed before, for the owner's request. The node's record of sites
/// compares the keys themselves at the first call.
/// </summary>
/// <param name="Summary">One sentence for the first screen.</param>
/// <param name="Details">The sets in full.</param>
internal sealed record SiteComparison(string Summary, string[] Details)
{
    /// <summary>The names of the sites whose part follows from this job's sums and an earlier one's; empty if they are unknown.</summary>
    public string[] Exposed { get; init; } = [];

    /// <summary>Whether no site's part follows from this job and an earlier one, unless the first call finds so.</summary>
    public bool IsHarmless { get; init; }

    /// <exception cref="InvalidDataException">The record of sites is damaged.</exception>
    public static SiteComparison Of(FunctionsOffer job)
    {
        if (job.SitePlace() is not { } place)
        {
            return new SiteComparison("This node keeps no record of earlier jobs' sites.", []);
        }

        var requests = new SiteRequests(place);
        var fits = LoggedFit.Read(place.Book).FindAll(fit => fit.Kind != FitKind.Attempt);
        var sums = fits.Select(fit => fit.Sites);
        var releasing = job.ReleasingRuns.ToHashSet();
        string[][] released = [.. fits.Where(fit => releasing.Contains(fit.Run)).Select(fit => fit.Sites)];
        bool releases = job.Request.Released is not [];
        var questions = QuestionLog.Read(place.Book).Select(question => question.Sites);
        string[][] earlier = [.. sums.Concat(questions).Where(ids => ids is not []).DistinctBy(SiteRequests.GroupOf)];
        string[] named = job.Sites;
        string[] details =
        [
            named is [] ? "The job does not name its sites." : $"The job's sites are {string.Join(", ", named)}.",
            .. earlier.Select(ids => $"Your data was summed before with {requests.NamesOf(ids)}."),
        ];
        if (earlier is [])
        {
            return new SiteComparison("Your data has not been summed with any sites before.", details) { IsHarmless = true };
        }

        if (named is [] || earlier.Any(ids => ids.Any(id => requests.NameOf(id) is null)))
        {
            string unknown =
                releases || released is not []
                    ? "Your node cannot compare the sites with earlier jobs'. Released tables can reveal a differing site's part."
                    : "Your node can compare the sites with earlier jobs' only at the first call.";
            return new SiteComparison(unknown, details) { IsHarmless = !releases && released is [] };
        }

        int kMin = job.Offer.Terms.KMin;
        string[] exposed = [.. ExposedBy(named, NamesIn(earlier), kMin).Union(new EarlierSets(place).ExposedToCode(named, kMin))];
        string summary = Compare(named, NamesIn(earlier), NamesIn(released), kMin, releases, exposed);
        bool isHarmless = exposed is [] && ExposureByTables(named, NamesIn(earlier), NamesIn(released), kMin, releases) is null;
        return new SiteComparison(summary, details) { Exposed = exposed, IsHarmless = isHarmless };

        string[][] NamesIn(string[][] sets) => Array.ConvertAll(sets, SiteNames);

        string[] SiteNames(string[] ids) => Array.ConvertAll(ids, id => requests.NameOf(id)!);
    }

    /// <summary>Released figures can be subtracted from any earlier sum, so then every missing site counts, also in a known set.</summary>
    /// <param name="sites">The job's sites.</param>
    /// <param name="earlier">The sites of each earlier job.</param>
    /// <param name="released">Those of the earlier jobs with released functions.</param>
    /// <param name="kMin">The number of sites that hide each other.</param>
    /// <param name="releases">Whether this job has released functions.</param>
    /// <param name="exposed">See <see cref="Exposed"/>; null to go by the earlier sets alone.</param>
    public static string Compare(string[] sites, string[][] earlier, string[][] released, int kMin, bool releases, string[]? exposed = null)
    {
        if (ExposureByTables(sites, earlier, released, kMin, releases) is { } exposure)
        {
            return exposure;
        }

        exposed ??= ExposedBy(sites, earlier, kMin);
        if (exposed is [] && Array.Exists(earlier, set => set.ToHashSet().SetEquals(sites)))
        {
            return "The sites are the same as in an earlier job.";
        }

        return exposed is []
            ? "The sites differ from those of earlier jobs, by enough to hide each other."
            : $"The sites differ from an earlier job's by {RequestWords.List(exposed, words: 4)}, whose part the difference can reveal.";
    }

    /// <summary>Adds the finding of exposed sites. An approval of that request is then also one of the changed set.</summary>
    public JobRequest AddTo(JobRequest request, string[] sites)
    {
        if (Exposed is [])
        {
            return request;
        }

        var words = RequestRatings.OfChangedSites("The sites have changed.");
        string[] keys = Array.ConvertAll(Exposed, site => DisclosureKeys.ChangedSites(sites, [site]));
        return request.With(new JobFinding(words, keys, Details: []));
    }

    /// <summary>The sentence on a site whose part released tables can reveal, or null.</summary>
    private static string? ExposureByTables(string[] sites, string[][] earlier, string[][] released, int kMin, bool releases)
    {
        string[] lacking = [.. earlier.SelectMany(set => set).Except(sites)];
        if (releases && lacking is not [])
        {
            return $"The job lacks {RequestWords.List(lacking, words: 4)}, whose part of earlier sums the released tables can reveal.";
        }

        var additions = released.Select(set => sites.Except(set).ToArray());
        string[] added = [.. additions.Where(addition => addition.Length < kMin).SelectMany(addition => addition)];
        if (added is not [])
        {
            return $"The job adds {RequestWords.List(added, words: 4)}, whose part of its sums earlier released tables can reveal.";
        }

        return null;
    }

    private static string[] ExposedBy(string[] sites, string[][] earlier, int kMin)
    {
        bool isKnown = Array.Exists(earlier, set => set.ToHashSet().SetEquals(sites));
        var differences = earlier.Select(set => set.Union(sites).Except(set.Intersect(sites)).ToArray());
        return isKnown ? [] : [.. differences.Where(difference => difference.Length < kMin).SelectMany(difference => difference)];
    }
}
