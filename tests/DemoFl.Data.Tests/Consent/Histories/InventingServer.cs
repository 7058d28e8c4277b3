using DemoFl.Analytics.Plans;
using DemoFl.Coordinator;
using DemoFl.Hosting.Remote;
using DemoFl.Jobs;
using DemoFl.Node.Connections;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds.Functions;

namespace DemoFl.Consent.Tests.Histories;

/// <summary>Announces a project's jobs as a service does, but checks none of them, and changes the part that a step names.</summary>
internal sealed class InventingServer
{
    private const string Analyst = "analyst";
    private const string Colleague = "colleague";
    private const string Cohort = "age >= 40";
    private const string Age = """{"name": "age", "type": "number"}""";
    private const string Dose = """{"name": "dose", "type": "number"}""";

    private const string Others = """
        {"name": "days", "type": "number"}, {"name": "arm", "type": "string", "categories": ["a", "b"]}, {"name": "died", "type": "boolean"}
        """;

    private readonly TemporaryFolder _folder;
    private readonly Step _proposal;
    private readonly ProjectTerms _first;
    private ProjectTerms _previous;
    private bool _isModest;
    private int _amendments;
    private Step? _last;
    private uint _number;
    private int _calls;

    public InventingServer(TemporaryFolder folder, Step proposal, DateOnly today)
    {
        _folder = folder;
        _proposal = proposal;
        string[] keys =
        [
            "name=trial",
            "purpose=A trial",
            $"sites={string.Join(',', OwnedNode.Sites)}",
            $"analysts={Analyst},{Colleague}",
            "min-sites=3",
            $"schema={SchemaOf(proposal)}",
            $"where={(proposal.Has(Trait.Cohort) ? Cohort : "none")}",
            $"ends={today.AddDays(ProjectModel.LastDay):O}",
            "work=studies,training,functions",
            "risk=medium",
            .. ProjectModel.Limits.Keys.Select(limit => $"{KeyOf(limit)}={ProjectModel.ProposedLimit(proposal, limit)}"),
        ];
        Terms = ProjectFile.Read(path: null, keys, Analyst, today);
        _first = Terms;
        _previous = Terms;
    }

    public ProjectTerms Terms { get; private set; }

    public static string KeyOf(Trait limit) => limit == Trait.Rows ? "max-released-rows" : $"max-{limit}".ToLowerInvariant();

    /// <summary>A modest version is only a step on the way, and is never the previous one.</summary>
    public void Amend(Step step)
    {
        _previous = _isModest ? _previous : Terms;
        _isModest = step.Has(Trait.Modest);
        _amendments++;
        var scope = step.Has(Trait.Fewer) ? _first.Scope with { Analysts = [Analyst] } : _first.Scope;
        var modest = scope with { Work = [ProjectWork.Studies], Columns = [.. scope.Columns.Except(["dose"])], Risk = Risk.Low };
        Terms = _first with
        {
            Purpose = $"Amendment {_amendments}",
            MinSites = step.Has(Trait.Stricter) ? OwnedNode.Sites.Length : _first.MinSites,
            Scope = _isModest ? modest : scope,
        };
    }

    public void Return() => (Terms, _previous) = (_previous, Terms);

    /// <summary>The step without an invention that would change nothing of its job, or that its task cannot have.</summary>
    public Step Feasible(Step job)
    {
        bool hasCohort = _proposal.Has(Trait.Cohort) && job.Act != Act.Summary;
        return job with { Traits = Array.FindAll(job.Traits, IsFeasible) };

        bool IsFeasible(Trait trait) =>
            trait switch
            {
                Trait.Everyone => hasCohort,
                Trait.Shadow => hasCohort && (job.Act == Act.Doses || job.CallsFunctions),
                Trait.Level => job.Act is Act.Ages or Act.Doses,
                Trait.Reading or Trait.Secret => job.Act is not (Act.Ages or Act.Curves),
                Trait.Reused => _number > 1 && _last is { Act: not Act.Propose } && !_last.Has(Trait.Alone),
                _ => true,
            };
    }

    public ServedJob Announce(Step step)
    {
        bool leavesCohort = step.Has(Trait.Everyone) || step.Has(Trait.Shadow) || step.Act == Act.Summary;
        var version = step.Has(Trait.Old) ? _previous : Terms;
        var terms = step.Has(Trait.Wider) ? version with { Scope = version.Scope with { Limits = new(9, 9, 99, 9, 9) } } : version;
        var submitted = leavesCohort ? terms with { Where = null } : terms;
        string[] sites = SitesOf(step);
        string[] ofProject = step.Has(Trait.Alone) ? [] : [$"project={_folder.Write("project.json", submitted.Text)}"];
        var values = JobFile.Read(null, [.. KeysOf(step, sites), .. ofProject]);
        var job = JobFactory.Make(values);
        if (leavesCohort && step.IsStudy)
        {
            job = PlanTask.JobOf(values, StudyPlan.Find(job.Description.Plan)! with { Project = terms.Request.Id });
        }

        _last = step;
        _number += step.Has(Trait.Reused) ? 0u : 1u;
        string analyst = step.Has(Trait.Colleague) ? Colleague : Analyst;
        job = job with { Submission = new(_number, "job", step.Has(Trait.Author) ? "other" : analyst) };
        var announced = JobAnnouncement.Of(job, withBrief: true, withSettings: true);
        announced.Project = step.Has(Trait.Outside) || step.Has(Trait.Alone) ? "" : terms.Text;
        announced.Brief.Dataset = step.Has(Trait.Dataset) ? OwnedNode.OtherDataset : "";
        announced.KMin = step.Has(Trait.KMin) ? 2 : announced.KMin;
        announced.Leaders = step.Has(Trait.Leaders) ? 2 : announced.Leaders;

        var run = new RunId(_number);
        var offer = JobOffer.Of(run, AnnouncedJob.FromWire(announced) with { Run = run }, new V1.JoinAccepted { Job = announced });
        string[] parties = step.Has(Trait.Stranger) ? [.. sites[..^1], OwnedNode.Outsider] : sites;
        return new ServedJob(step, job, offer, parties, () => _calls++);
    }

    private static string[] SitesOf(Step step)
    {
        string[] sites = step.Has(Trait.Three) ? OwnedNode.Sites[..^1] : OwnedNode.Sites;
        return step.Has(Trait.Outsider) ? [.. sites[..^1], OwnedNode.Outsider] : sites;
    }

    private static string FilterOf(Step step) =>
        step switch
        {
            _ when step.Has(Trait.Subgroup) => "arm == 'a'",
            _ when step.Has(Trait.Nearby) => "arm == 'a' and age < 92",
            _ => $"age != {OwnedNode.Oldest}",
        };

    /// <summary>The keys of the job, with the defaults that <see cref="ProjectSubmission"/> would add.</summary>
    private List<string> KeysOf(Step step, string[] sites)
    {
        string column = step.Has(Trait.Secret) ? "secret" : "dose";
        string rules = ArgumentRules.Of(OwnedNode.MarksOf(_proposal))?.ToJson() ?? "none";
        string[] task = step.Act switch
        {
            Act.Propose => ["task=project", $"k-min={Terms.MinSites}"],
            Act.Ages => ["task=table-one", "columns=age"],
            Act.Doses => ["task=table-one", $"columns={column}"],
            Act.Curves => ["task=survival", "formula=Surv(days, died) ~ 1", "exact-curves=true"],
            Act.Summary => ["task=statistics"],
            Act.Training => ["model=linear", "solver=sgd", "evaluate=false", "k-min=3"],
            _ => ["task=functions", $"argument-rules={rules}", $"released={(step.Act == Act.Release ? "rows" : "none")}"],
        };
        List<string> keys = [.. task, $"sites={string.Join(',', sites)}", "leaders=3"];
        keys.AddRange(step.Act == Act.Propose ? [] : [$"schema={SchemaOf(step)}"]);
        keys.AddRange(step.Has(Trait.Figures) ? ["by-site=true"] : []);
        keys.AddRange(step.Has(Trait.Level) ? ["level=strict"] : []);
        keys.AddRange(step.Has(Trait.Shadow) ? ["derive=age = days + 40", $"where={Cohort}"] : []);
        keys.AddRange(step.CallsFunctions && _proposal.Has(Trait.Texts) ? ["text-columns=secret"] : []);
        keys.AddRange(step.CallsFunctions && _proposal.Has(Trait.Derived) ? ["derive=old = age > 60"] : []);
        if (step.HasFilter && !step.Has(Trait.Shadow))
        {
            keys.Add($"where={FilterOf(step)}");
        }

        return keys;
    }

    private string SchemaOf(Step step) =>
        step switch
        {
            _ when step.Has(Trait.Reading) => WriteSchema(Age, """{"name": "dose", "type": "number", "missingValues": ["-1"]}"""),
            _ when step.Has(Trait.Secret) => WriteSchema(Age, Dose, """{"name": "secret", "type": "number"}"""),
            _ when step.Has(Trait.Shadow) => WriteSchema(Dose),
            _ when _proposal.Has(Trait.Texts) => WriteSchema(Age, Dose, """{"name": "secret", "type": "string"}"""),
            _ => WriteSchema(Age, Dose),
        };

    private string WriteSchema(params string[] fields) =>
        _folder.Write("schema.json", $$"""{"target": "died", "fields": [{{string.Join(", ", fields)}}, {{Others}}]}""");
}
