using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>The sites a to d, of which any can be asked. A capital letter is the same site with a new key.</summary>
internal sealed class ChangingSites(TemporaryFolder folder, Hospitals? hospitals = null)
{
    private SubjectState? _final;

    public Hospitals Hospitals { get; } = hospitals ?? new(folder, sites: 4);

    /// <summary>Changes each state before the server broadcasts it.</summary>
    public Func<SiteChange, SiteChange> Tamper { get; set; } = change => change;

    /// <summary>The last question's answers that depended on rows.</summary>
    public int Answers { get; private set; }

    public OwnerTableSource SourceOf(char site) => Hospitals.SourceOf(char.ToLowerInvariant(site) - 'a');

    public Ask[] Pending(char site) =>
        [.. SourceOf(site).Approvals.All.Where(decision => decision.State == RequestState.Pending).Select(decision => decision.Ask)];

    public void Approve(string sites, string kind = AskKind.Sites)
    {
        foreach (char site in sites)
        {
            SourceOf(site).Approvals.Decide(Pending(site).Last(request => request.Kind == kind), RequestState.Approved);
        }
    }

    /// <summary>Asks owners who approve a changed set of sites, and nothing else.</summary>
    /// <exception cref="NoAnswerException">The question is refused.</exception>
    public async Task<TaskResult> ResultAsync(string sites, string job)
    {
        while (await AskAsync(sites, job) is not "" and var refusing)
        {
            string undecided = string.Concat(sites.Where(site => Pending(site).Any(request => request.Kind == AskKind.Sites)));
            if (undecided == "")
            {
                throw new NoAnswerException($"refused by {refusing}");
            }

            Approve(undecided);
        }

        return Hospitals.ResultOf(Hospitals.ValuesOf(job), _final!);
    }

    /// <summary>Returns the letters of the sites that refuse; empty if the job succeeds.</summary>
    public async Task<string> AskAsync(string sites, string job)
    {
        var made = JobFactory.Make(Hospitals.ValuesOf(job));
        var asked = new DirectSites
        {
            ContentAt = SigningNode.At,
            Intercept = CountAnswer,
            Refusing = [],
        };
        foreach (char site in sites)
        {
            asked.Join(site, HandlersOf(SourceOf(site), sites));
        }

        Answers = 0;
        var federation = Hospitals.NextRun(made, asked, made.About is SiteChangeRun ? Tampered : null);
        var end = await federation.RunAsync(made.Begin!);
        if (asked.Refusing.Count > 0)
        {
            return string.Concat(sites.Where(site => asked.Refusing.Contains(site)));
        }

        _final = federation.State;
        return end.Succeeded ? "" : throw new NoAnswerException(end.Reason);
    }

    private SubjectState Tampered(SubjectState state) =>
        SiteChange.Find(state.Content) is { } change ? Tamper(change).AddedTo(state) : state;

    private PartyAnswer CountAnswer(int site, RoundOrder order, PartyAnswer answer)
    {
        Answers += answer is BlankAnswer or { Exemption: LogExemption.NoData } ? 0 : 1;
        return answer;
    }

    private Dictionary<string, IPartySubject> HandlersOf(OwnerTableSource source, string roster)
    {
        var names = roster.ToDictionary(site => $"{Hospitals.IdOf(site).Value}", site => $"site-{char.ToLowerInvariant(site)}");
        var dataset = new PartyDataset(_ => [], () => source, 10, Hospitals.KeepsBooks) { NameOfSite = names.GetValueOrDefault };
        return TaskRegistry.HandlersFor(TaskRegistry.Consents, dataset);
    }
}
