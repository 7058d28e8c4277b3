using DemoFl.Learning;

namespace DemoFl.Jobs;

/// <summary>Every task. Job files, hosts, nodes and the reference learn of a task from this list alone.</summary>
internal static class TaskRegistry
{
    public const string Key = "task";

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
    ];

    public static IEnumerable<QueryTask> Queries => All.OfType<QueryTask>();

    /// <summary>The names that owners can allow.</summary>
    public static IEnumerable<string> Consents => Handlers.Select(handler => handler.Consent).Distinct().Order(StringComparer.Ordinal);

    public static IEnumerable<PartyHandler> Handlers => All.SelectMany(task => task.Handlers);

    public static JobSetting Setting =>
        JobSetting.Choice(Key, All[0].Name, "the kind of computation", All.ToDictionary(task => task.Name), (v, task) => v.Task = task) with
        {
            InTrees = TreesModel.Name,
            IsInIdentity = false,
        };

    public static JobTask? Find(string? name) => All.FirstOrDefault(task => task.Name == name);

    /// <summary>The task of stored settings. Those of release 2 name none.</summary>
    public static JobTask Of(IReadOnlyDictionary<string, string> settings) =>
        Find(settings.GetValueOrDefault(Key) ?? settings.GetValueOrDefault("model")) ?? All[0];

    /// <summary>A party's handlers for the allowed names, by the name in round requests.</summary>
    public static Dictionary<string, IPartySubject> HandlersFor(IEnumerable<string> allowed, PartyDataset dataset) =>
        Handlers.Where(handler => allowed.Contains(handler.Consent)).ToDictionary(h => h.Subject, h => h.Create(dataset));

    /// <summary>The error for a key of another task, or for a query that is incomplete; null if there is none.</summary>
    public static string? Objection(JobValues values)
    {
        var query = values.Task as QueryTask;
        if (query is null && (values.Task is TreesTask) != (values.Model == TreesModel.Name))
        {
            return $"task is {values.Task.Name}, and model is {values.Model}. Leave one of them out.";
        }

        // Training and trees share many keys, and have their own rules for those.
        var foreign = (query is null ? Queries : All.AsEnumerable()).Where(task => task != values.Task).SelectMany(task => task.Settings);
        return foreign.Concat(CohortKeys.Settings).FirstOrDefault(s => !values.Task.SharedKeys.Contains(s.Key) && !s.IsDefaultIn(values))
                is { } odd
                ? $"{odd.Key} is set, but does not apply to task {values.Task.Name}. Leave it out, or set another task."
            : query is not null && values.IsLedger ? $"layout is ledger, which only trains, and task is {query.Name}. Leave layout out."
            : query?.RequiredKeys.FirstOrDefault(key => values.Texts.GetValueOrDefault(key) == QueryKey.None) is { } missing
                ? $"task is {query.Name}, and {missing} is not set. Set it."
            : query?.Objection(values);
    }
}
