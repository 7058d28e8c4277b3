using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>The sites a to d, of which any can be asked. A capital letter is the same site with a new key.</summary>
internal sealed class ChangingSites(TemporaryFolder folder, Hospitals? hospitals = null)
{
    private RunId _run;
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

        return ((QueryTask)Hospitals.ValuesOf(job).Task).Result(folder.Write("last.state", _final!.Content.ToArray()));
    }

    /// <summary>Returns the letters of the sites that refuse; empty if the job succeeds.</summary>
    public async Task<string> AskAsync(string sites, string job)
    {
        var made = JobFactory.Make(Hospitals.ValuesOf(job));
        var handlers = sites.ToDictionary(site => site, site => HandlersOf(SourceOf(site), sites));
        var state = made.Begin!;
        Answers = 0;
        _run = new RunId(_run.Value + 1);
        while (made.About.Next(state) is NextStep.Ask { Question: SubjectQuestion question })
        {
            var order = Hospitals.OrderOf(question.Terms) with { Run = _run, Participants = [.. sites.Select(IdOf)], KMin = sites.Length };
            Assert.InRange(order.Length, 1, made.Parameters.Length);
            var sum = new RingVector(RingWidth.Bits64, order.Length);
            var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
            string refusing = "";
            foreach (char site in sites)
            {
                try
                {
                    var content = new SigningNode(state, IdOf(site));
                    var answer = await handlers[site][order.Terms.Subject].AnswerAsync(order, content, default);
                    var vector = new RingVector(RingWidth.Bits64, order.Length);
                    Assert.False(Declarations.Of(order).LacksEntry(answer));
                    answer.Write(vector, lanes);
                    sum.Add(vector);
                    Answers += answer is BlankAnswer or { Exemption: LogExemption.NoData } ? 0 : 1;
                }
                catch (NoAnswerException)
                {
                    refusing += site;
                }
            }

            if (refusing != "")
            {
                return refusing;
            }

            state = made.About.Take(state, order, new RoundSum(sites.Length, sum, lanes, [])).State;
            state = made.About is SiteChangeRun && SiteChange.Find(state.Content) is { } change ? Tamper(change).AddedTo(state) : state;
        }

        _final = state;
        var end = Assert.IsType<NextStep.End>(made.About.Next(state));
        return end.Succeeded ? "" : throw new NoAnswerException(end.Reason);
    }

    private static NodeId IdOf(char site) => new(Hash256.Of([(byte)site]));

    private Dictionary<string, IPartySubject> HandlersOf(OwnerTableSource source, string roster)
    {
        var names = roster.ToDictionary(site => $"{IdOf(site).Value}", site => $"site-{char.ToLowerInvariant(site)}");
        var dataset = new PartyDataset(_ => [], () => source, 10, Hospitals.KeepsBooks) { NameOfSite = names.GetValueOrDefault };
        return TaskRegistry.HandlersFor(TaskRegistry.Consents, dataset);
    }
}
