using DemoFl.Consent;
using DemoFl.Coordinator;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>Every task. Job files, hosts, nodes and the reference learn of a task from this list alone.</summary>
internal static class TaskRegistry
{
    public const string Key = JobKeyNames.Task;

    public static readonly IReadOnlyList<JobTask> All =
    [
        new TrainingTask(),
        new TreesTask(),
        new StatisticsTask(),
        new HistogramTask(),
        new RegressionTask(),
        new TableOneTask(),
        new SurvivalTask(),
        new CoxTask(),
        new ValidateTask(),
        new EvaluateTask(),
        new PlanTask(),
        new FunctionsTask(),
        new ProposalTask(),
        new LedgerTask(),
    ];

    /// <summary>The task of a job that names none.</summary>
    public static JobTask Default => All[0];

    public static IEnumerable<QueryTask> Queries => All.OfType<QueryTask>();

    /// <summary>The names that owners can allow.</summary>
    public static IEnumerable<string> Consents =>
        Handlers.Select(handler => handler.Consent).Except([ProjectTerms.Key]).Order(StringComparer.Ordinal);

    public static IEnumerable<PartyHandler> Handlers => All.SelectMany(task => task.Handlers);

    /// <summary>Whether an owner can allow a task by this name.</summary>
    public static bool CanAllow(string name) => name == Declarations.Training || Consents.Contains(name);

    public static JobTask? Find(string? name) => All.FirstOrDefault(task => task.Name == name);

    /// <summary>The task that runs a job.</summary>
    public static JobTask For(JobValues values)
    {
        string name = values.Get(CommonKeys.Task);
        return All.Last(task => task.Name == name && task.Runs(values));
    }

    /// <summary>The task of unparsed settings, which may name only a model.</summary>
    public static JobTask For(IReadOnlyDictionary<string, string> settings) =>
        Find(settings.GetValueOrDefault(Key) ?? settings.GetValueOrDefault(ModelKeys.Model.Key)) ?? Default;

    /// <summary>The task that has a handler for the declared rounds, or null. A node cannot rely on the name in a job's brief.</summary>
    public static JobTask? Answering(Declaration declared) =>
        All.FirstOrDefault(task => task.Handlers.Any(handler => handler.Subject == declared.Subject));

    /// <summary>A party's handlers for the allowed names, by the name in round requests.</summary>
    public static Dictionary<string, IPartySubject> HandlersFor(IEnumerable<string> allowed, PartyDataset dataset) =>
        Handlers.Where(handler => allowed.Contains(handler.Consent)).ToDictionary(h => h.Subject, h => h.Create(dataset));
}
