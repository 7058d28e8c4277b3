using DemoFl.Learning;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys that say what is computed, on which data and by how many.</summary>
internal static class CommonKeys
{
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
    public static readonly JobSetting<int> Parties = Integer("parties", 10, 1, 65_536, "nodes to wait for before the first election");
    public static readonly JobSetting<int> Processes = Integer(
        "processes",
        10,
        1,
        1_000,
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
}
