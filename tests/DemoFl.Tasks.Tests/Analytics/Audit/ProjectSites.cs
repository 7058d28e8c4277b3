using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Projects;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>Sites whose owners have approved a project, by default on the planted table. A wait is a refusal here.</summary>
internal sealed class ProjectSites
{
    private static readonly string[] Names = ["site-0", "site-1", "site-2"];

    private readonly TemporaryFolder _folder;
    private readonly Hospitals _hospitals;
    private readonly ProjectTerms _terms;
    private readonly OwnerTableSource[] _tables;
    private PartyAnswer? _lastAnswer;

    public ProjectSites(TemporaryFolder folder, Hospitals hospitals, Risk risk, params string[] terms)
    {
        _folder = folder;
        _hospitals = hospitals;
        _terms = TermsOf(folder, risk, terms);
        _tables = [.. Names.Select((_, site) => hospitals.SourceOf(site))];
        folder.Write("project.json", _terms.Text);
        var schema = ProjectRows.SchemaOf(_terms.Schema!);
        foreach (var table in _tables)
        {
            table.Approvals.Submit(_terms.Request);
            table.Approvals.Decide(table.Approvals.Find(_terms.Request)!, RequestState.Approved);
            ColumnReadings.AcceptWith(_terms.Request, table, schema, ProjectRows.FieldsOf(schema));
        }
    }

    /// <summary>A project with every column and the usual limits.</summary>
    public static ProjectTerms TermsOf(TemporaryFolder folder, Risk risk, params string[] others)
    {
        string[] keys =
        [
            "name=audit",
            "purpose=An audit",
            $"sites={string.Join(',', Names)}",
            $"schema={folder.Write("project.schema.json", PlantedTable.SchemaOf(Reading.WithCentres))}",
            "ends=2999-12-31",
            "work=studies,training",
            $"risk={risk}".ToLowerInvariant(),
            .. others,
        ];
        return ProjectFile.Read(path: null, keys, "analyst", DateOnly.MinValue);
    }

    /// <summary>Whether an owner approves a further request.</summary>
    public Func<Ask, bool> Approves { get; set; } = _ => false;

    /// <summary>The further requests that owners have approved.</summary>
    public List<(int Site, Ask Request)> Approved { get; } = [];

    /// <summary>Changes each state before the server broadcasts it.</summary>
    public Func<SubjectState, SubjectState> Tamper { get; set; } = state => state;

    /// <summary>Whether the other sites only repeat the first one's sums, which saves their work.</summary>
    public bool MirrorsFirstSite { get; init; }

    /// <summary>The process's CPU time while sites have rated and answered plans.</summary>
    public TimeSpan SiteTime { get; private set; }

    /// <summary>The findings that a site has logged as passed.</summary>
    public IEnumerable<string> FindingsAt(int site) =>
        AskedQuestion.Read(_tables[site].Book).Select(asked => asked.Finding).OfType<string>();

    /// <exception cref="NoAnswerException">The question is refused, or waits for an owner.</exception>
    public async Task<TaskResult> AskAsync(string question)
    {
        while (true)
        {
            try
            {
                return await AttemptAsync(question);
            }
            catch (NoAnswerException)
            {
                if (!ApprovePending())
                {
                    throw;
                }
            }
        }
    }

    private bool ApprovePending()
    {
        int before = Approved.Count;
        foreach (var (site, table) in _tables.Index())
        {
            foreach (var pending in table.Approvals.All.Where(found => found.State == RequestState.Pending && Approves(found.Ask)))
            {
                table.Approvals.Decide(pending, RequestState.Approved);
                Approved.Add((site, pending.Ask));
            }
        }

        return Approved.Count > before;
    }

    private async Task<TaskResult> AttemptAsync(string question)
    {
        var values = ValuesOf(question);
        var (job, federation) = Join(values);
        return _hospitals.ResultOf(values, await federation.FinishAsync(job.Begin!));
    }

    /// <summary>Has every site answer the first round of trees.</summary>
    public async Task BeginAsync(string question)
    {
        var (job, federation) = Join(ValuesOf(question));
        var asked = (SubjectQuestion)((NextStep.Ask)job.About.Next(job.Begin!)).Question;
        await federation.Sites.SumAsync(federation.Sites.OrderOf(asked.Terms) with { Run = federation.Rules.Run }, job.Begin!);
    }

    /// <summary>As a node does when it joins, the project approves the plan in place of the owner.</summary>
    private void RequirePassed(PlanOffer offer, OwnerTableSource table)
    {
        var before = Environment.CpuUsage.TotalTime;
        ProjectTable.Read(table, _terms, default);
        var request = new PlanReview(offer, table, default).ToRequest();
        table.Project!.ChargeQuestion($"{request.Id}\n{request.Version}");
        var section = DeniedQuestions.AppliedTo(new Section(table.Place, request), offer.Plan, table.Project);
        if (table.Gate.Decide(section).Blocking is not null)
        {
            throw new NoAnswerException("the question waits for an owner");
        }

        SiteTime += Environment.CpuUsage.TotalTime - before;
    }

    private JobValues ValuesOf(string question) =>
        _hospitals.ValuesOf($"{question} | sites={string.Join(',', Names)} | project={_folder["project.json"]}");

    private (Relay.Job Job, DirectFederation Federation) Join(JobValues values)
    {
        var job = JobFactory.Make(values);
        if (job.Description.Objection is { } objection)
        {
            throw new NoAnswerException(objection);
        }

        var sites = new DirectSites { ContentAt = SigningNode.At };
        var federation = _hospitals.NextRun(job, sites, state => Tamper(state));
        foreach (var (site, table) in _tables.Index())
        {
            var handlers = HandlersAt(table, site);
            sites.Join(site, order => Timed(handlers[((SubjectOrder)order).Terms.Subject], site, sites.State));
        }

        return (job, federation);

        Dictionary<string, IPartySubject> HandlersAt(OwnerTableSource table, int site)
        {
            var planned = StudyPlan.Find(job.Description.Plan);
            var dataset = new PartyDataset(_ => [], () => table, 10, KeepsBook: true)
            {
                Filter = job.Table?.FilterText,
                Owner = new(Names[site]) { Consents = _hospitals.Consents?[site] },
                Plan = planned is null ? null : new PlanOffer(planned, Names[site]) { NeedsApproval = site == 0 || !MirrorsFirstSite },
                Gate = new()
                {
                    Project = new ProjectGrant(_terms, () => table.Place, new($"{federation.Rules.Run}", "", "", ""), TimeProvider.System),
                },
            };
            if (dataset.Plan is { NeedsApproval: true } offer)
            {
                RequirePassed(offer, dataset.LoggedSource());
            }

            return TaskRegistry.HandlersFor(TaskRegistry.Consents, dataset);
        }
    }

    private StubParty Timed(IPartySubject party, int site, SubjectState state) =>
        new(
            async (order, content, cancellation) =>
            {
                if (site > 0 && MirrorsFirstSite && PlanState.In(state.Content).Parties is not [])
                {
                    return _lastAnswer!;
                }

                var before = Environment.CpuUsage.TotalTime;
                _lastAnswer = await party.AnswerAsync(order, content, cancellation);
                SiteTime += Environment.CpuUsage.TotalTime - before;
                return _lastAnswer;
            }
        );
}
