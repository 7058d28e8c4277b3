using DemoFl.Cli.Tests.Errors;
using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Hosts;

/// <summary>The job key <c>where</c> through a server and three nodes, against files that were filtered beforehand.</summary>
[Slow]
public sealed class FilteredRunTests : FolderTests
{
    private const string Filter = "arm == \"a\" or died";

    [Theory]
    [InlineData("model=softmax solver=lbfgs level=audited")]
    [InlineData("task=trees max-depth=2")]
    [InlineData("task=trees max-depth=1 layout=coopetitive max-bin=4")]
    public async Task Run_WithFilter_EqualsRunOnFilteredFiles(string job)
    {
        await using var console = new SharedConsole();
        string[] settings = [.. job.Split(' '), $"schema={Folder.Write("schema.json", SampleJobs.Schema)}"];
        Folder.Write("policy.yaml", "level: audited");
        string[] models = await Task.WhenAll(
            RunAsync(console, "all", [.. settings, $"where={Filter}"], _ => true),
            RunAsync(console, "some", settings, line => !line.EndsWith(",b,false", StringComparison.Ordinal))
        );
        Assert.Equal(NumbersOf(models[1]), NumbersOf(models[0]));

        await console.RunAsync("node", "log", "--keys", Folder["all-keys"], "--name", "p0");
        await console.LineAsync($"rows where {Filter}");

        var evaluated = await ModelCommand.Create().FactsAsync("evaluate", models[1], "--data", Folder["some-0.csv"]);
        var filtered = await ModelCommand.Create().RunAsync("evaluate", models[0], "--data", Folder["all-0.csv"], "--json");
        Assert.Equal($"{evaluated["loss"]}", $"{JsonNode.Parse(filtered.Output)!["loss"]}");
        Assert.Contains($"{200 - evaluated.Number("count")} of 200 rows fail the model's filter", filtered.Error, StringComparison.Ordinal);

        string others = Folder.Write("others.csv", "age,days,arm,died\n50,1,b,false\n");
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(["model", "evaluate", models[0], "--data", others]);
        ErrorTable.AssertSays("{file}: no row passes the filter '{filter}'. Check the filter and the table.", exitCode, error);

        string[] predict = ["predict", models[0], "--data", Folder["all-0.csv"], "--all", "--out", Folder["p.csv"]];
        Assert.Equal(200, (await ModelCommand.Create().FactsAsync(predict)).Number("count"));
    }

    private static float[] NumbersOf(string model) =>
        model.EndsWith(TreesFile.Json, StringComparison.Ordinal)
            ? [.. TreesFile.Read(model).Trees.SelectMany(tree => tree).SelectMany(node => new[] { node.Value, node.Split?.Threshold ?? 0 })]
            : Safetensors.Read(model).Values;

    private async Task<string> RunAsync(SharedConsole console, string name, string[] settings, Func<string, bool> keeps)
    {
        int port = ReservedPorts.ForRestarts();
        string[] usual = ["parties=3", "rounds=2", "election-window=50ms", $"heartbeat={Timeouts.Heartbeat}"];
        var job = settings.Concat(usual).SelectMany(setting => new[] { "--set", setting });
        List<Task> running = [console.Start(["server", "--port", $"{port}", "--folder", Folder[name], .. job])];
        await console.LineAsync($"http://127.0.0.1:{port}");
        string[] lines = SampleJobs.Table.TrimEnd().Split('\n');
        foreach (var (i, rows) in lines[1..].Chunk(200).Index())
        {
            string data = Folder.Write($"{name}-{i}.csv", string.Join('\n', rows.Where(keeps).Prepend(lines[0])));
            string[] own = ["--name", $"p{i}", "--keys", Folder[$"{name}-keys"], "--data", data, "--policy", Folder["policy.yaml"]];
            string[] allowed = ["--allow", "trees", "--allow", "joint-trees", "--dither=none"];
            running.Add(console.Start(["node", "--server", $"http://127.0.0.1:{port}", .. own, .. allowed]));
        }

        await console.SucceedAsync([.. running]);
        return Directory.GetFiles(Folder[name], TreesFile.Json).SingleOrDefault()
            ?? Directory.GetFiles(Folder[$"{name}/checkpoints"]).Max()!;
    }
}
