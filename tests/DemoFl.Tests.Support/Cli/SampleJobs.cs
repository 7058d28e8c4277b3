namespace DemoFl.Cli.Tests.Hosts;

internal sealed record SampleJob(string Task, params string[] Settings)
{
    public int Leaders { get; init; } = 2;

    /// <summary>The result columns to compare, for a task that adds noise to the others; null for all.</summary>
    public string[]? ExactColumns { get; init; }

    public bool NeedsApproval => Settings.Any(setting => setting.Contains("where", StringComparison.Ordinal));
}

/// <summary>Small jobs, at least one for each task, and their dataset.</summary>
internal static class SampleJobs
{
    public const string Schema = """
        {
          "fields": [
            { "name": "age", "type": "number", "constraints": { "minimum": 0, "maximum": 100 } },
            { "name": "days", "type": "number", "constraints": { "minimum": 0, "maximum": 100 } },
            { "name": "arm", "type": "string", "constraints": { "enum": ["a", "b"] } },
            { "name": "died", "type": "boolean" }
          ],
          "target": "died"
        }
        """;

    public static readonly SampleJob[] All =
    [
        new("training", "model=softmax", "solver=lbfgs", "rounds=2"),
        new("trees", "rounds=2", "max-depth=2"),
        new("statistics") { ExactColumns = ["mean", "sd"] },
        new("histogram", "schema=none", "column=age", "bins=2", "range=0,100"),
        new("regression", "columns=age,arm"),
        new("table-one", "by=arm", "columns=age") { ExactColumns = ["mean", "sd", "p"] },
        new("survival", "formula=Surv(days, died) ~ arm") { ExactColumns = ["statistic"] },
        new("cox", "formula=Surv(days, died) ~ arm") { ExactColumns = ["coefficient", "std. error", "chi-squared"] },
        new("validate", "level=audited", "score=age / 110", "outcome=died"),
        new("study", "questions={arms: {task: table-one, by: arm, columns: age, where: age >= 40}}"),
        new("trees", "layout=coopetitive", "rounds=1", "max-depth=1", "max-bin=4", "where=age >= 40") { Leaders = 3 },
    ];

    public static string Table
    {
        get
        {
            var random = new Random(1);
            var rows = Enumerable
                .Range(0, 600)
                .Select(_ => random.Next(20, 90))
                .Select(age => $"{age},{random.Next(1, 100)},{"ab"[random.Next(2)]},{(random.Next(110) < age ? "true" : "false")}\n");
            return "age,days,arm,died\n" + string.Concat(rows);
        }
    }

    /// <summary>The header and every third row.</summary>
    public static string Third(int index) => string.Join('\n', Table.Split('\n').Where((_, line) => line == 0 || line % 3 == index));
}
