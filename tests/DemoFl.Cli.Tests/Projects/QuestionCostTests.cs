using Xunit.Abstractions;

namespace DemoFl.Cli.Tests.Projects;

/// <summary>The processor time of a project's questions, at a server and three nodes in one process.</summary>
public sealed class QuestionCostTests(ITestOutputHelper output)
{
    private const int Rows = 2_000;
    private const int Labs = 30;

    /// <summary>The first and the last questions are each averaged over this many.</summary>
    private const int Averaged = 5;

    private static readonly string? Questions = Environment.GetEnvironmentVariable("DEMOFL_QUESTIONS");

    /// <summary>Every table is by arm, so each is tested against all earlier ones. Another service warms the process up.</summary>
    [MeasurementFact]
    public async Task Ask_ManyDifferentTables_TheLastCostsAtMostTwiceTheFirst()
    {
        await CostsAsync(questions: 15);

        double[] costs = await CostsAsync(int.Parse(Questions!, System.Globalization.CultureInfo.InvariantCulture));

        double first = costs[..Averaged].Average();
        double last = costs[^Averaged..].Average();
        output.WriteLine($"CPU-s for each question, by twenties: {string.Join(' ', costs.Chunk(20).Select(some => $"{some.Average():0.00}"))}");
        output.WriteLine($"The first {Averaged} of {costs.Length} take {first:0.00} each, and the last {last:0.00}: {last / first:0.00} times.");
        Assert.InRange(last, 0, 2 * first);
    }

    private static async Task<double[]> CostsAsync(int questions)
    {
        await using var service = await ProjectService.StartAsync(limit: TimeSpan.FromMinutes(30));
        var random = new Random(1);
        string[] labs = [.. Enumerable.Range(0, Labs).Select(lab => $"lab{lab}")];
        var fields = labs.Select(lab => $$"""{"name": "{{lab}}", "type": "number"}""");
        service.Folder.Write("schema.json", $$"""{"fields": [{"name": "arm", "type": "boolean"}, {{string.Join(", ", fields)}}]}""");
        foreach (string site in service.Sites)
        {
            var lines = Enumerable.Range(0, Rows).Select(_ => $"{random.Next(2)},{string.Join(',', labs.Select(_ => random.Next(200, 800)))}");
            await File.WriteAllLinesAsync(service.Folder[$"{site}.csv"], lines.Prepend($"arm,{string.Join(',', labs)}"));
        }

        await service.ApproveAsync($"max-questions={questions}");
        double[] costs = new double[questions];
        for (int question = 0; question < questions; question++)
        {
            random.Shuffle(labs);
            var before = Environment.CpuUsage.TotalTime;
            await service.AskAsync("task=table-one", "by=arm", $"columns={string.Join(',', labs[1..5])}", $"where={labs[0]} > 500");
            costs[question] = (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        }

        return costs;
    }

    private sealed class MeasurementFactAttribute : FactAttribute
    {
        public MeasurementFactAttribute() => Skip = Questions is null ? "It needs the process to itself; run scripts/differential cost." : null;
    }
}
