using DemoFl.Analytics.Disclosure;
using DemoFl.JobCode;
using DemoFl.Privacy;

namespace DemoFl.Hosting.Code;

/// <summary>
/// A job's named sites against those with which the dataset was summed before, for the owner's request. The node's record of sites
/// compares the keys themselves at the first call.
/// </summary>
/// <param name="Summary">One sentence for the first screen.</param>
/// <param name="Details">The sets in full.</param>
internal sealed record SiteComparison(string Summary, string[] Details)
{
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
            return new SiteComparison("Your data has not been summed with any sites before.", details);
        }

        if (named is [] || earlier.Any(ids => ids.Any(id => requests.NameOf(id) is null)))
        {
            string unknown =
                releases || released is not []
                    ? "Your node cannot compare the sites with earlier jobs'. Released tables can reveal a differing site's part."
                    : "Your node can compare the sites with earlier jobs' only at the first call.";
            return new SiteComparison(unknown, details);
        }

        return new SiteComparison(Compare(named, NamesIn(earlier), NamesIn(released), job.Offer.Terms.KMin, releases), details);

        string[][] NamesIn(string[][] sets) => Array.ConvertAll(sets, SiteNames);

        string[] SiteNames(string[] ids) => Array.ConvertAll(ids, id => requests.NameOf(id)!);
    }

    /// <summary>Released figures can be subtracted from any earlier sum, so then every missing site counts, also in a known set.</summary>
    /// <param name="sites">The job's sites.</param>
    /// <param name="earlier">The sites of each earlier job.</param>
    /// <param name="released">Those of the earlier jobs with released functions.</param>
    /// <param name="kMin">The number of sites that hide each other.</param>
    /// <param name="releases">Whether this job has released functions.</param>
    public static string Compare(string[] sites, string[][] earlier, string[][] released, int kMin, bool releases)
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

        if (Array.Exists(earlier, set => set.ToHashSet().SetEquals(sites)))
        {
            return "The sites are the same as in an earlier job.";
        }

        var differences = earlier.Select(set => set.Union(sites).Except(set.Intersect(sites)).ToArray());
        string[] exposed = [.. differences.Where(difference => difference.Length < kMin).SelectMany(difference => difference)];
        return exposed is []
            ? "The sites differ from those of earlier jobs, by enough to hide each other."
            : $"The sites differ from an earlier job's by {RequestWords.List(exposed, words: 4)}, whose part the difference can reveal.";
    }
}
