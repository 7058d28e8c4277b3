using DemoFl.Measurements.Bench.Trees;

namespace DemoFl.Measurements.Bench.Tables;

/// <summary>
/// Questions at level strict about a site with a million visits in random order, five for each patient, and two small sites. Its node's
/// CPU time includes reading and the disclosure log. It is compared with the same table without a person's column, and with a tenth.
/// </summary>
internal sealed class PersonsSuite : ISuite
{
    private const string Schema = """
        {"fields": [{"name": "age", "type": "integer"}, {"name": "stage", "type": "string", "categories": ["a", "b", "c"]},
          {"name": "marker", "type": "integer"}, {"name": "fell", "type": "boolean"}]}
        """;

    private const int SmallSite = 1_000;

    private static readonly (string Task, string Setting)[] Questions =
    [
        ("table-one", "by=stage"),
        ("regression", "formula=fell ~ age + stage + marker"),
    ];

    public string Name => "persons";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        int visits = isQuick ? 10_000 : 1_000_000;
        List<Row> rows = [];
        foreach (var (task, setting) in isQuick ? Questions[..1] : Questions)
        {
            // A run with a million rows takes about half a minute, so repeats are left to --runs.
            List<double> byPerson = [await SecondsAsync(task, setting, "patient_id", visits)];
            List<double> byRow = [await SecondsAsync(task, setting, "remark", visits)];
            List<double> ofTenth = [await SecondsAsync(task, setting, "patient_id", visits / 10)];
            rows.Add(Row.Compare($"persons-{task}", "s", byPerson, byRow, Budget.AtMost(1.25)));
            rows.Add(Row.Compare($"persons-{task}-growth", "s", byPerson, ofTenth, Budget.AtMost(12)));
        }

        return rows;
    }

    private static async Task<double> SecondsAsync(string task, string setting, string firstColumn, int visits)
    {
        string folder = Directory.CreateTempSubdirectory("demofl-persons-").FullName;
        try
        {
            var random = new Random(1);
            await File.WriteAllTextAsync(Path.Combine(folder, "schema.json"), Schema);
            for (int site = 0; site < 3; site++)
            {
                int rows = site == 0 ? visits : SmallSite;
                var lines = Enumerable.Range(0, rows).Select(_ => Visit(random, patient: random.Next(rows / 5)));
                await File.WriteAllLinesAsync(Path.Combine(folder, $"{site}.csv"), lines.Prepend($"{firstColumn},age,stage,marker,fell"));
            }

            var run = await TreeProcesses.RunAsync(
                folder,
                TreeProcesses.TablesOf(folder, 3),
                task,
                [$"task={task}", setting],
                keepsLogs: true
            );
            return run.CpuSeconds;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string Visit(Random random, int patient)
    {
        int age = 30 + (patient % 59);
        char stage = "abc"[patient % 3];
        int marker = random.Next(1, 500);
        string fell = random.Next(4) == 0 ? "yes" : "no";
        return $"P{patient:D7},{age},{stage},{marker},{fell}";
    }
}
