using System.Globalization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>The CPU time in which one site rates, logs and answers a project's questions, without a network.</summary>
public sealed class QuestionCostTests(ITestOutputHelper output)
{
    private const int Rows = 2_000;
    private const int Labs = 30;

    /// <summary>The first and the last questions are each averaged over this many.</summary>
    private const int Averaged = 5;

    private static readonly string? Questions = Environment.GetEnvironmentVariable("DEMOFL_QUESTIONS");

    /// <summary>Every table is by arm, so each is tested against all earlier ones. Another project warms the process up.</summary>
    [MeasurementFact]
    public async Task Ask_ManyDifferentTables_TheLastCostsAtMostTwiceTheFirst()
    {
        await CostsAsync(Averaged);

        double[] costs = await CostsAsync(int.Parse(Questions!, CultureInfo.InvariantCulture));

        double first = costs[..Averaged].Average();
        double last = costs[^Averaged..].Average();
        var means = costs.Chunk(20).Select(some => $"{some.Average():0.00}");
        output.WriteLine($"CPU-s of a question, by twenties: {string.Join(' ', means)}");
        output.WriteLine($"The first {Averaged} take {first:0.000} each, and the last of {costs.Length} take {last:0.000}.");
        Assert.InRange(last, 0, 2 * first);
    }

    private static async Task<double[]> CostsAsync(int questions)
    {
        SharedLogs.Watch();
        using var folder = TemporaryFolder.InMemory();
        var random = new Random(1);
        string[] labs = [.. Enumerable.Range(0, Labs).Select(lab => $"lab{lab}")];
        var fields = labs.Select(lab => $$"""{"name": "{{lab}}", "type": "number"}""");
        string schema = $$"""{"fields": [{"name": "arm", "type": "boolean"}, {{string.Join(", ", fields)}}]}""";
        var lines = Enumerable.Range(0, Rows).Select(_ => $"{random.Next(2)},{string.Join(',', labs.Select(_ => random.Next(200, 800)))}");
        string[] table = [$"arm,{string.Join(',', labs)}", .. lines];
        var sites = new Hospitals(folder, schema, [table, table, table]);
        string[] terms = [$"schema={folder["schema.json"]}", $"max-questions={questions}"];
        var project = new ProjectSites(folder, sites, Risk.Low, terms) { MirrorsFirstSite = true };
        double[] costs = new double[questions];
        for (int question = 0; question < questions; question++)
        {
            random.Shuffle(labs);
            var before = project.SiteTime;
            await project.AskAsync($"table-one | by=arm | columns={string.Join(',', labs[1..5])} | where={labs[0]} > 500");
            costs[question] = (project.SiteTime - before).TotalSeconds;
        }

        Assert.InRange(WeightLog.Read(sites.SourceOf(0)).Length, questions, int.MaxValue);
        return costs;
    }

    private sealed class MeasurementFactAttribute : FactAttribute
    {
        public MeasurementFactAttribute() => Skip = Questions is null ? "It needs a process of its own: scripts/differential cost" : null;
    }
}
