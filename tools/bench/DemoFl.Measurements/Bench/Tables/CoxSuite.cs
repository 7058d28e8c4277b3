using System.Diagnostics;
using DemoFl.Measurements.Bench.Trees;

namespace DemoFl.Measurements.Bench.Tables;

/// <summary>A Cox model with five coefficients at three sites: a million rows each beside 100,000, from process start to exit.</summary>
internal sealed class CoxSuite : ISuite
{
    private const string Schema = """
        {"fields": [{"name": "days", "type": "integer"}, {"name": "died", "type": "integer"}, {"name": "arm", "type": "integer"},
          {"name": "age", "type": "integer"}, {"name": "stage", "type": "string", "categories": ["a", "b", "c"]},
          {"name": "marker", "type": "integer"}]}
        """;

    private static readonly string[] Job = ["task=cox", "formula=Surv(days, died) ~ arm + age + stage + marker"];

    public string Name => "cox";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var folder = Directory.CreateTempSubdirectory("demofl-cox-");
        try
        {
            int rows = isQuick ? 1_000 : 100_000;
            string[] sizes = [Write(folder, 10 * rows), Write(folder, rows)];
            List<double>[] seconds =

                [
                    [],
                    [],
                ],
                megabytes =

                [
                    [],
                    [],
                ];
            for (int run = 0; run < (isQuick ? 2 : 6); run++)
            {
                var watch = Stopwatch.StartNew();
                string tables = sizes[run % 2];
                megabytes[run % 2].Add((await TreeProcesses.RunAsync(tables, TreeProcesses.TablesOf(tables, 3), Name, Job)).Megabytes);
                seconds[run % 2].Add(watch.Elapsed.TotalSeconds);
            }

            return
            [
                Row.Compare("cox-time", "s", seconds[0], seconds[1], Budget.AtMost(12)),
                Row.Compare("cox-memory", "MB", megabytes[0], megabytes[1], Budget.AtMost(12)),
            ];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string Write(DirectoryInfo parent, int rows)
    {
        string folder = parent.CreateSubdirectory($"{rows}").FullName;
        var random = new Random(1);
        File.WriteAllText(Path.Combine(folder, "schema.json"), Schema);
        for (int site = 0; site < 3; site++)
        {
            File.WriteAllLines(
                Path.Combine(folder, $"{site}.csv"),
                Enumerable.Range(0, rows).Select(_ => Patient(random)).Prepend("days,died,arm,age,stage,marker")
            );
        }

        return folder;
    }

    private static string Patient(Random random)
    {
        int arm = random.Next(2);
        int age = random.Next(30, 90);
        int stage = random.Next(3);
        int followUp = random.Next(1, 3000);
        double logHazard = (0.02 * age) + (0.3 * stage) - (0.4 * arm);
        double baselineDays = -5000 * Math.Log(1 - random.NextDouble());
        int death = (int)(baselineDays / Math.Exp(logHazard));
        int days = Math.Min(death, followUp);
        int died = death < followUp ? 1 : 0;
        int marker = random.Next(1, 500);
        return $"{days},{died},{arm},{age},{"abc"[stage]},{marker}";
    }
}
