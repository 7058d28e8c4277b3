using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>A task of a few rounds whose result is tables rather than a model.</summary>
internal abstract class QueryTask : JobTask
{
    /// <summary>Few attempts: a retry helps after a lost leader, but not after an owner's refusal.</summary>
    protected const int Attempts = 3;

    private static readonly JobVariant Query = new(
        "query",
        "a query task",
        texts => TaskRegistry.Find(texts.GetValueOrDefault(TaskRegistry.Key)) is QueryTask,
        "evaluate=false parties=3"
    );

    public override bool EndsAtRefusal => true;

    /// <summary>The task's page in the manual.</summary>
    public virtual string Guide => "guides/statistics.md";

    /// <summary>The keys that this task introduces.</summary>
    public abstract IReadOnlyList<JobSetting> Settings { get; }

    /// <summary>Keys that a job must set.</summary>
    public virtual IReadOnlyList<string> RequiredKeys => ["schema"];

    public override IReadOnlyList<KeyGroup> Groups =>
        [
            new($"Task {Name}", Guide, Settings)
            {
                Variants = [Query],
                Note = SharedKeys is [] ? null : $"It {(Settings is [] ? "" : "also ")}takes `{string.Join("`, `", SharedKeys)}`.",
            },
        ];

    public override IReadOnlyList<string> SharedKeys => KeysInState;

    public override IReadOnlyList<string> KeysInState => ["schema", "min-rows"];

    public override bool HasModel => false;

    public override bool RunsBetweenRounds => true;

    public override bool HasShortRounds => true;

    public override bool NeedsEveryParty => true;

    protected override IEnumerable<JobTask> Strangers => TaskRegistry.All.Where(task => task.HasServer);

    public override string? LevelObjection(JobValues values) =>
        values.Level() == ProtectionLevel.Dp && Lacks(ProtectionLevel.Dp, values) is var (task, remedy)
            ? $"task {task} has no level dp and takes no epsilon. {remedy} With an epsilon, task statistics describes the data, and "
                + "task training with model linear fits a linear or logistic model."
            : base.LevelObjection(values);

    public override string? KeyObjection(JobValues values)
    {
        if (base.KeyObjection(values) is { } foreign)
        {
            return foreign;
        }

        if (values.IsLedger)
        {
            return $"layout is ledger, which only trains, and task is {Name}. Leave layout out.";
        }

        if (values.Get(SiteKeys.BySite) && !values.Delivery.HasLeaders)
        {
            return "by-site is set, but layout plain shows a site's figures even if another site withholds its own. Leave layout out.";
        }

        if (RequiredKeys.FirstOrDefault(key => values.Texts.GetValueOrDefault(key) == QueryKey.None) is { } missing)
        {
            string remedy = missing == "schema" ? "Draft one with `demofl data describe`, and name its file." : "Set it.";
            return $"task is {Name}, and {missing} is not set. {remedy}";
        }

        return null;
    }

    public override IRunPlan Plan(JobValues values, string folder, int? olderCheckpoints)
    {
        Datasets.Check(values.Data, DatasetLimits.None);
        return new QueryPlan(values, JobFactory.Make(values), folder);
    }

    public abstract override TaskResult Result(string checkpoint);

    public override string Location(bool succeeded, string? checkpoint) =>
        succeeded && checkpoint is not null
            ? $"Result: {Path.GetFullPath(Path.Combine(checkpoint, "..", "..", RunResults.Json))}"
            : "Result: none committed";

    /// <summary>The job of a question whose exact answers are tied to one set of sites at level strict.</summary>
    protected static Relay.Job JobOf(JobValues values, IRoundSubject run, SubjectState begin, int longest, int rounds, string title) =>
        JobFactory.Make(values, new SiteChangeRun(run, begin, longest), begin, longest, rounds, title, Attempts);

    /// <summary>One handler for each of the task's declarations, made for its level.</summary>
    protected IEnumerable<PartyHandler> HandlersByLevel(Func<ProtectionLevel?, PartyDataset, IPartySubject> create) =>
        Declarations.OfTask(Name).Select(declared => new PartyHandler(Name, declared.Subject, dataset => create(declared.Level, dataset)));
}
