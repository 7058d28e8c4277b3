using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Four named sites, and their owners' decisions on plans.</summary>
internal sealed class PlannedSites(TemporaryFolder folder)
{
    /// <summary>Not in alphabetical order, which is that of a plan's sites.</summary>
    public static readonly string[] Names = ["north", "east", "south", "west"];

    public Hospitals Hospitals { get; } = new(folder, Names.Length);

    /// <summary>The last run's sums.</summary>
    public List<long[]> Sums => Hospitals.Seen.ConvertAll(round => round.Sum);

    /// <summary>Changes each state before the server broadcasts it.</summary>
    public Func<PlanState, PlanState> Tamper { get; set; } = state => state;

    public Func<string, NodeId, bool> IsListed { get; set; } = (_, _) => true;

    /// <summary>Every owner's policy on their site's own figures.</summary>
    public bool? Consents { get; init; }

    public List<string> Told { get; } = [];

    public JobValues ValuesOf(string plan) => JobFile.Parse($"task: study\n{plan}", [$"schema={folder["schema.json"]}"]);

    public StudyPlan PlanOf(string plan) => PlanState.In(JobFactory.Make(ValuesOf(plan)).Begin!.Content).Plan;

    /// <summary>Files a site's request, and returns it as it is stored.</summary>
    public Ask Request(string plan, int site)
    {
        var source = Hospitals.SourceOf(site);
        var request = new PlanReview(new PlanOffer(PlanOf(plan), Names[site]), source, default).ToRequest();
        source.Approvals.Submit(request);
        return source.Approvals.Find(request)!.Ask;
    }

    /// <summary>Files a site's request, and returns its state.</summary>
    public RequestState StateOf(string plan, int site) => Hospitals.SourceOf(site).Approvals.Find(Request(plan, site))!.State;

    public void Decide(string plan, RequestState state = RequestState.Approved, int? only = null)
    {
        foreach (int site in Enumerable.Range(0, Names.Length).Where(site => site == (only ?? site)))
        {
            Hospitals.SourceOf(site).Approvals.Decide(Request(plan, site), state);
        }
    }

    /// <param name="plan">The plan that the server runs.</param>
    /// <param name="announced">The plan that it announces, if that is another.</param>
    /// <param name="stored">The state to resume from; null to begin.</param>
    public async Task<TaskResult> RunAsync(string plan, string? announced = null, PlanState? stored = null)
    {
        var outer = DiagnosticSink.Current;
        DiagnosticSink.Current = new DiagnosticSink(diagnostic =>
        {
            outer?.Add(diagnostic);
            if (diagnostic.Is(NodeCodes.AnswerFailed))
            {
                Told.Add(diagnostic.Text);
            }
        });
        var job = JobFactory.Make(ValuesOf(plan));
        var offered = PlanOf(announced ?? plan);
        var parties = Names.Select((name, site) => PartyOf(offered, name, Hospitals.SourceOf(site)));
        var sites = new DirectSites(parties) { ContentAt = SigningNode.At };
        var federation = Hospitals.NextRun(job, sites, state => Tamper(PlanState.In(state.Content)).ToState());
        var last = await federation.FinishAsync(stored?.ToState() ?? job.Begin!);
        return new PlanTask().Result(folder.Write("last.state", last.Content.ToArray()));
    }

    public async Task<string> RefusalAsync(string plan, string? announced = null) =>
        (await Assert.ThrowsAsync<NoAnswerException>(() => RunAsync(plan, announced))).Message;

    private PlanParty PartyOf(StudyPlan plan, string name, OwnerTableSource source) =>
        new(
            new PlanOffer(plan, name) { IsListed = IsListed, NeedsApproval = Hospitals.KeepsBooks },
            () => source with { KeepsBook = Hospitals.KeepsBooks },
            minRows: 10
        )
        {
            Owner = new(name) { Consents = Consents },
        };
}
