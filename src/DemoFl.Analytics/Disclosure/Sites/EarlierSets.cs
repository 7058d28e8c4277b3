using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Compares the sites of a study with those of the dataset's other jobs. A set that has been summed before is no change.</summary>
/// <param name="source">The dataset.</param>
internal sealed class EarlierSets(OwnerTableSource source)
{
    /// <summary>Stands in where an entry has no k_min.</summary>
    private const int UsualKMin = 3;

    private readonly SiteRequests _requests = new(source);

    /// <summary>The last set of each run of training, trees or code, oldest first.</summary>
    public LoggedFit[] Jobs => field ??= ReadJobs();

    private IEnumerable<string[]> Questions => _requests.Questions.Select(question => question.Sites);

    private IEnumerable<string[]> All => Jobs.Select(job => job.Sites).Concat(Questions);

    /// <summary>Whether these parties are a new set, whose sums and those of such a job expose a site.</summary>
    public bool ExposeWithJob(string[] parties) =>
        !All.Any(parties.SequenceEqual) && Array.Exists(Jobs, job => SiteSet.Exposed(job.Sites, parties, KMinOf(job)) is not []);

    /// <summary>The finding for a plan's question to these named sites, or null.</summary>
    public DisclosureFinding? FindingFor(string question, string[] sites, int kMin)
    {
        if (All.Any(earlier => DifferenceOf(earlier, sites) == 0))
        {
            return null;
        }

        bool isCloseToJob = Array.Exists(Jobs, job => DifferenceOf(job.Sites, sites) < Math.Max(kMin, job.KMin));
        if (!isCloseToJob && !Questions.Any(earlier => DifferenceOf(earlier, sites) < kMin))
        {
            return null;
        }

        // The plan's own answers are among the questions, and must not make it ask again.
        string? key = isCloseToJob ? DisclosureKeys.ChangedSites(sites) : null;
        return new DisclosureFinding(FindingKind.ChangedSites, [$"'{question}'"], []) { Key = key };
    }

    private static int KMinOf(LoggedFit job) => job.KMin > 0 ? job.KMin : UsualKMin;

    /// <summary>The number of sites in only one set. Without a roster, only the sizes of the sets can be compared.</summary>
    private int DifferenceOf(string[] parties, string[] sites)
    {
        string?[] names = Array.ConvertAll(parties, _requests.NameOf);
        if (names.Contains(null))
        {
            return Math.Abs(parties.Length - sites.Length);
        }

        return names.Except(sites).Count() + sites.Except(names).Count();
    }

    private LoggedFit[] ReadJobs()
    {
        var sets = LoggedFit.Read(source.Book).Where(fit => fit is { IsEvaluation: false, Kind: not FitKind.Attempt });
        return [.. sets.GroupBy(fit => (fit.Run, fit.Kind)).Select(run => run.Last())];
    }
}
