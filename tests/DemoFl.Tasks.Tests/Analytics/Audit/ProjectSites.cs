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
using DemoFl.Sharing;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>Sites whose owners have approved a project, by default on the planted table. A wait is a refusal here.</summary>
internal sealed class ProjectSites
{
    private static readonly string[] Names = ["site-0", "site-1", "site-2"];

    private readonly TemporaryFolder _folder;
    private readonly Hospitals _hospitals;
    private readonly ProjectTerms _terms;
    private readonly OwnerTableSource[] _tables;
    private RunId _run;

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
        var (job, parties) = Join(values);
        var state = job.Begin!;
        while (job.About.Next(state) is NextStep.Ask { Question: SubjectQuestion asked })
        {
            Assert.InRange(asked.Terms.Length, 1, job.Parameters.Length);
            var (order, sum) = await SumAsync(parties, asked.Terms, state);
            state = Tamper(job.About.Take(state, order, sum).State);
        }

        return job.About.Next(state) is NextStep.End { Succeeded: false } end
            ? throw new NoAnswerException(end.Reason)
            : ((QueryTask)values.Task).Result(_folder.Write("last.state", state.Content.ToArray()));
    }

    /// <summary>Has every site answer the first round of trees.</summary>
    public async Task BeginAsync(string question)
    {
        var (job, parties) = Join(ValuesOf(question));
        var asked = (SubjectQuestion)((NextStep.Ask)job.About.Next(job.Begin!)).Question;
        await SumAsync(parties, asked.Terms, job.Begin!);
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

    private (Relay.Job Job, Dictionary<string, IPartySubject>[] Parties) Join(JobValues values)
    {
        var job = JobFactory.Make(values);
        _run = new RunId(_run.Value + 1);
        return job.Description.Objection is { } objection ? throw new NoAnswerException(objection) : (job, [.. _tables.Select(HandlersAt)]);

        Dictionary<string, IPartySubject> HandlersAt(OwnerTableSource table, int site)
        {
            var planned = StudyPlan.Find(job.Description.Plan);
            var dataset = new PartyDataset(_ => [], () => table, 10, KeepsBook: true)
            {
                Filter = job.Table?.FilterText,
                Owner = new(Names[site]) { Consents = _hospitals.Consents?[site] },
                Plan = planned is null ? null : new PlanOffer(planned, Names[site]) { NeedsApproval = site == 0 || !MirrorsFirstSite },
                Gate = new() { Project = new ProjectGrant(_terms, () => table.Place, new($"{_run}", "", "", ""), TimeProvider.System) },
            };
            if (dataset.Plan is { NeedsApproval: true } offer)
            {
                RequirePassed(offer, dataset.LoggedSource());
            }

            return TaskRegistry.HandlersFor(TaskRegistry.Consents, dataset);
        }
    }

    private async Task<(SubjectOrder, RoundSum)> SumAsync(
        Dictionary<string, IPartySubject>[] parties,
        SubjectTerms terms,
        SubjectState state
    )
    {
        var order = _hospitals.OrderOf(terms);
        var ids = order.Participants;
        order = order with { Run = _run, Participants = [.. ids.OrderBy(id => id.Value)] };
        var sum = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        bool mirrors = MirrorsFirstSite && PlanState.In(state.Content).Parties is not [];
        PartyAnswer? answer = null;
        foreach (var (party, id) in parties.Zip(ids))
        {
            var vector = new RingVector(RingWidth.Bits64, order.Length);
            if (answer is null || !mirrors)
            {
                var before = Environment.CpuUsage.TotalTime;
                answer = await party[terms.Subject].AnswerAsync(order, new SigningNode(state, id), default);
                SiteTime += Environment.CpuUsage.TotalTime - before;
            }

            Assert.False(Declarations.Of(order).LacksEntry(answer));
            answer.Write(vector, lanes);
            sum.Add(vector);
        }

        return (order, new RoundSum(ids.Length, sum, lanes, []));
    }
}
