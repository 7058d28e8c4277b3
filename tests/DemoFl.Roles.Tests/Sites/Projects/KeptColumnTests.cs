using System.Text.Json.Nodes;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;
using DemoFl.Hosting;
using DemoFl.JobCode;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>Columns that a project's functions keep, on a real service.</summary>
[Slow]
public sealed class KeptColumnTests
{
    private static readonly string[] Keeping = ["work=studies,training,functions", "max-kept-columns=4"];
    private static readonly string[] Question = ["task=table-one", "columns=later"];

    [Fact]
    public async Task KeptColumn_OfASubgroup_LinesUpWithItsRowsInAStudyThatCountsAsCode()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync([.. Keeping, "risk=medium"]);
        string schema = await service.KeepAsync(shift: 1000, "where=age >= 60");
        int persons = service.Sites.SelectMany(TrialProject.AgesAt).Count(age => age >= 60);

        string table = await service.AskAsync("task=table-one", "columns=died", "where=later == age + 1000", schema);

        Assert.Contains($"{persons}", table, StringComparison.Ordinal);
        var shown = await ProjectAtNorthAsync(service);
        Assert.InRange((int)shown["used"]!["calls"]!, 2, 10);
        Assert.Equal(["later", "old"], shown["workspace"]!["keptColumns"]!.AsArray().Select(name => $"{name}"));
    }

    [Fact]
    public async Task KeptColumns_AsInputAndTarget_TrainAModelAndTrees()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync(Keeping);
        string schema = await service.KeepAsync(shift: 1);
        Edit(schema, "\"target\": \"died\"", "\"target\": \"old\"");

        await service.AskAsync("model=linear", "solver=sgd", "evaluate=false", "rounds=2", schema);
        await service.AskAsync("task=trees", "rounds=1", "max-depth=1", "evaluate=false", schema);

        var used = (await ProjectAtNorthAsync(service))["used"]!;
        Assert.InRange((int)used["calls"]!, 4, (int)used["rounds"]! + 1);
    }

    [Fact]
    public async Task KeptColumn_TableIsReorderedOrAColumnWithdrawn_IsRefused()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync(Keeping);
        string schema = await service.KeepAsync(shift: 1);
        string[] lines = File.ReadAllLines(service.Folder["north.csv"]);
        var written = File.GetLastWriteTimeUtc(service.Folder["north.csv"]);
        File.WriteAllLines(service.Folder["north.csv"], [lines[0], .. lines[2..], lines[1]]);
        File.SetLastWriteTimeUtc(service.Folder["north.csv"], written);

        await service.FailureAsync(await service.SubmitAsync([.. Question, schema]), "its table has changed since it kept");

        schema = await service.KeepAsync(shift: 2);
        await service.AskAsync([.. Question, schema]);
        await service.StewardAsync("north", "--set", "columns=age,died");
        await service.StewardAsync("north", "--set", "columns=age,dose,died");
        await service.FailureAsync(await service.SubmitAsync([.. Question, schema]), "has not kept that version");
    }

    [Fact]
    public async Task Keep_BeyondTheProjectsLimit_IsRefused()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=functions", "max-kept-columns=3");
        await service.KeepAsync(shift: 1);

        var refusal = await Assert.ThrowsAsync<CliException>(() => service.KeepAsync(shift: 2));

        Assert.Contains("max-kept-columns leaves 1", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("later", "task=statistics", "takes no kept columns")]
    [InlineData("later", "task=statistics|epsilon=1", "differential privacy does not cover")]
    [InlineData("later", "task=table-one|columns=later|project=none", "exist only in their project")]
    [InlineData("Age", "task=table-one|columns=Age", "named like a column of the table")]
    public async Task Submit_WithAKeptColumnWhereNoneMayBe_IsRefusedAtOnce(string name, string keys, string words)
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        await service.ProposeAsync([.. Keeping, "sites=east,north,south"]);
        const string Bounded = """ "type": "number", "constraints": {"minimum": 0, "maximum": 999} """;
        string kept = $$"""{"name": "{{name}}", "type": "boolean", "keptBy": "{{new string('0', 32)}}"}""";
        service.Folder.Write("kept.json", $$"""{"fields": [{{kept}}, {"name": "dose", {{Bounded}} }]}""");

        var refusal = await Assert.ThrowsAsync<CliException>(() =>
            service.SubmitAsync([.. keys.Split('|'), $"schema={service.Folder["kept.json"]}"])
        );

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sweep_ThirtyDaysAfterTheEnd_RemovesTheWorkspace(bool isEndedByOwner)
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync(Keeping);
        await service.KeepAsync(shift: 1);
        var end = new DateTimeOffset(isEndedByOwner ? 2500 : 2999, 12, 31, 12, 0, 0, TimeSpan.Zero);
        if (isEndedByOwner)
        {
            await service.StewardAsync("north", "--end");
        }

        Assert.Equal([1, 1, 0], [WorkspacesAfter(days: 0), WorkspacesAfter(days: 30), WorkspacesAfter(days: 31)]);

        int WorkspacesAfter(int days)
        {
            new WorkspaceSweep(service.Folder["north"], new StoppedClock(end.AddDays(days))).Run();
            return WorkspaceFolder.AllIn(service.Folder["north"]).Count();
        }
    }

    [Fact]
    public void Mount_InARuntimeThatDeclaresNoSupport_IsRefused()
    {
        var refusal = Assert.Throws<CodeException>(() => CodeWorkspace.Mount("files", new RemoteRuntime(), []));

        Assert.Contains("cannot mount the project's workspace", refusal.Told, StringComparison.Ordinal);
    }

    private static async Task<JsonNode> ProjectAtNorthAsync(HostedFederation service) =>
        (await NodeProjectCommand.Create().FactsAsync("--state", service.Folder["north"]))["projects"]![0]!;

    private static void Edit(string key, string old, string replacement)
    {
        string path = key["schema=".Length..];
        string text = File.ReadAllText(path);
        Assert.Contains(old, text, StringComparison.Ordinal);
        File.WriteAllText(path, text.Replace(old, replacement, StringComparison.Ordinal));
    }

    private sealed class StoppedClock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }

    private sealed class RemoteRuntime : ICodeRuntime
    {
        public bool IsConfined => true;

        public string? Data => null;

        public string Show(string path, string target) => target;

        public string Share(string folder, string target) => target;

        public CodeProcess Start(CodeCommand command) => throw new NotSupportedException();
    }
}
