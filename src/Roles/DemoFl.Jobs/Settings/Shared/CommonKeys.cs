using DemoFl.Learning;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys that say what is computed, on which data and by how many.</summary>
internal static class CommonKeys
{
    public const int MaxProcesses = 1_000;

    /// <summary>The most parties of a job that has a node for each.</summary>
    private const int MaxNodes = 65_536;

    public static readonly JobSetting<string> Task = Choice(
        TaskRegistry.Key,
        TaskRegistry.Default.Name,
        "the kind of computation",
        [.. TaskRegistry.All.Select(task => (task.Name, task.Name)).Distinct()]
    ) with
    {
        IsInIdentity = false,
    };
    public static readonly JobSetting<string> Data = Text(
        "data",
        "generated",
        "FILE[,...], generated[:...], mnist:DIR, cifar10:DIR",
        "the dataset: a table (csv:FILE means the same), synthetic images or an image dataset",
        text => (Datasets.Canonical(text), Datasets.Canonical(text))
    );
    public static readonly JobSetting<int> Parties = Integer(
        "parties",
        10,
        1,
        10_000_000,
        "nodes to wait for before the first election; only a simulation takes more than 65536"
    );
    public static readonly JobSetting<int> Processes = Integer(
        "processes",
        10,
        1,
        MaxProcesses,
        "node processes that `run` starts; each hosts an equal share of the parties",
        shapes: false
    );

    public static readonly KeyGroup Group = new("Every task", "guides/jobs.md", [Task, LevelKey.Setting, Data, Parties, Processes])
    {
        Rules =
        [
            new([TaskRegistry.Key, "model"], "the task has the level, and keys of other tasks keep their defaults", v =>
                v.Task.LevelObjection(v) ?? v.Task.KeyObjection(v) ?? v.Task.Objection(v)
            ),
        ],
    };

    /// <summary>The reason why only a simulation can run the job, or null.</summary>
    public static string? TooManyNodes(JobValues values) =>
        values.Parties > MaxNodes
            ? $"parties is {values.Parties}, and a server takes {MaxNodes} nodes at most. Lower parties, or use `demofl simulate`."
            : null;
}
