using DemoFl.Analytics.Plans;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Compares the sites of a study with those of the dataset's other jobs. A set that has been summed before is no change.</summary>
/// <param name="source">The dataset.</param>
/// <param name="plan">The plan whose own answers are no earlier job, or null.</param>
internal sealed class EarlierSets(OwnerTableSource source, PlanOffer? plan = null)
{
    /// <summary>Stands in where an entry has no k_min.</summary>
    private const int UsualKMin = 3;

    private readonly SiteRequests _requests = new(source);

    /// <summary>The last set of each run of training, trees or code, oldest first.</summary>
    public LoggedFit[] Jobs => field ??= ReadJobs();

    /// <summary>Grows whenever there is a further set to compare with.</summary>
    public int Count => Jobs.Length + OtherQuestions.Length;

    private IEnumerable<string[]> All => Jobs.Select(job => job.Sites).Concat(_requests.Questions.Select(question => question.Sites));

    /// <summary>The distinct sets of the questions, apart from the plan's own answers.</summary>
    private string[][] OtherQuestions => field ??= ReadOtherQuestions();

    /// <summary>Whether these parties are a new set, whose sums and those of such a job expose a site.</summary>
    public bool ExposeWithJob(string[] parties)
    {
        bool isNew = !All.Any(parties.SequenceEqual);
        return isNew && Array.Exists(Jobs, job => SiteSet.Exposed(job.Sites, parties, KMinOf(job)) is not []);
    }

    /// <summary>The finding for a plan's question to these named sites, or null.</summary>
    public DisclosureFinding? FindingFor(string question, string[] sites, int kMin)
    {
        // Without a roster, an earlier set of the same size need not be this one.
        if (All.Any(earlier => InOnlyOne(earlier, sites) is []))
        {
            return null;
        }

        if (ExposedBy(sites, kMin) is not [_, ..] exposed)
        {
            return null;
        }

        return new DisclosureFinding(FindingKind.ChangedSites, [$"'{question}'"], []) { Key = DisclosureKeys.ChangedSites(sites, exposed) };
    }

    /// <summary>
    /// The sites about which <see cref="JobSites"/> would ask at the first call of code with these named sites. For code, a set is known
    /// from a job or an approval, and not from a question.
    /// </summary>
    public string[] ExposedToCode(string[] sites, int kMin)
    {
        bool isOfJob = Array.Exists(Jobs, job => DifferenceOf(job.Sites, sites) == 0);
        bool isApproved = All.Where(earlier => DifferenceOf(earlier, sites) == 0).Any(_requests.AreApproved);
        return isOfJob || isApproved ? [] : ExposedBy(sites, kMin);
    }

    private static int KMinOf(LoggedFit job) => job.KMin > 0 ? job.KMin : UsualKMin;

    /// <summary>The sites by which the close sets differ. Without a roster, each of those sets stands for them.</summary>
    private string[] ExposedBy(string[] sites, int kMin)
    {
        var ofJobs = Jobs.Where(job => DifferenceOf(job.Sites, sites) < Math.Max(kMin, job.KMin));
        var ofQuestions = OtherQuestions.Where(earlier => DifferenceOf(earlier, sites) < kMin);
        var close = ofJobs.Select(job => job.Sites).Concat(ofQuestions);
        var different = close.Where(earlier => DifferenceOf(earlier, sites) > 0);
        return [.. different.SelectMany(earlier => InOnlyOne(earlier, sites) ?? [SiteRequests.GroupOf(earlier)]).Distinct()];
    }

    /// <summary>The number of sites in only one set. Without a roster, only the sizes of the sets can be compared.</summary>
    private int DifferenceOf(string[] parties, string[] sites) =>
        InOnlyOne(parties, sites)?.Length ?? Math.Abs(parties.Length - sites.Length);

    /// <summary>Null without a roster. A party that the roster lacks has left, and goes by its key.</summary>
    private string[]? InOnlyOne(string[] parties, string[] sites)
    {
        if (Array.TrueForAll(parties, party => _requests.NameOf(party) is null))
        {
            return null;
        }

        string[] names = Array.ConvertAll(parties, _requests.ShortNameOf);
        return [.. names.Except(sites), .. sites.Except(names)];
    }

    private string[][] ReadOtherQuestions()
    {
        var planned = (plan?.Own ?? []).ToLookup(question => $"{plan!.Plan.QuestionOf(question)}", question => question.Sites);

        // A question can leave further entries, under other texts.
        var own = _requests.Questions.Where(IsOfPlan).Select(RunAndSitesOf).ToHashSet();
        var others = _requests.Questions.Where(question => !own.Contains(RunAndSitesOf(question)));
        return [.. others.Select(question => question.Sites).DistinctBy(sites => string.Concat(sites))];

        bool IsOfPlan(LoggedQuestion logged) => planned[logged.Text].Any(sites => sites is [] || DifferenceOf(logged.Sites, sites) == 0);

        static (string Run, string Group) RunAndSitesOf(LoggedQuestion question) => (question.Run, string.Concat(question.Sites));
    }

    private LoggedFit[] ReadJobs()
    {
        var sets = LoggedFit.Read(source.Book).Where(fit => fit is { IsEvaluation: false, Kind: not FitKind.Attempt });
        return [.. sets.GroupBy(fit => (fit.Run, fit.Kind)).Select(run => run.Last())];
    }
}
