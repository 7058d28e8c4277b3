using DemoFl.Cli.Tests;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>The commands' messages about a wrong input for a project.</summary>
public sealed class ProjectMessageTests
{
    private const string Propose = "project propose --set=name=p --set=purpose=p --set=sites=east,north,south";

    [Theory]
    [InlineData("project show other", "The service has no project 'other' that you can see.")]
    [InlineData("project show trial --write-schema={file}", "The project has no schema. Leave --write-schema out.")]
    [InlineData("job submit --set=project=trial", "is not among the project's analysts. Ask for a project that names you")]
    [InlineData(Propose, "ends is not set, and a project needs it.")]
    [InlineData(Propose + " --set=ends=2999-12-31 --set=where=age>1", "where needs a schema. Set schema, or leave where out.")]
    [InlineData("project propose {file}", "sites takes a value or a list, not a map.")]
    public async Task Analyst_WrongInput_GetsCauseAndFix(string line, string words)
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        await service.ProposeAsync("sites=east,north,south", "schema=none", "analysts=ada");
        string file = service.Folder.Write("project.yaml", "sites: {north: 1}\n");

        await AssertSaysAsync(words, [.. line.Replace("{file}", file, StringComparison.Ordinal).Split(' '), .. service.Connection]);
    }

    [Fact]
    public async Task Propose_SchemaHasAKeptColumn_IsRefused()
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        string schema = service.Folder.Write("kept.json", """{"fields": [{"name": "z", "type": "number", "keptBy": "0"}]}""");
        string[] keys = ["--set=ends=2999-12-31", $"--set=schema={schema}"];

        await AssertSaysAsync("The schema has kept columns", [.. Propose.Split(' '), .. keys, .. service.Connection]);
    }

    [Fact]
    public Task Rehearsal_NamesAProject_IsToldToSubmitIt() =>
        AssertSaysAsync("project is set, and only a service has projects.", ["run", "--set=project=trial"]);

    [Fact]
    public async Task Steward_WrongInput_GetsCauseAndFix()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();

        await AssertAsync("Name one of these: trial.", "trail");
        await AssertAsync("Give the name of a project, and either --set or --end.", "--end");
        await AssertAsync("Give the name of the project whose workspace is to be emptied.", "--empty-workspace");
        await AssertAsync("Of those values, you can set: columns: age.", "trial", "--set=columns=age,doze");
        var ofTrainer = OwnerFiles.Beside(service.Folder["north", "north.trainer.book"]);
        ofTrainer.Submit(Assert.Single(service.RequestsAt("north")).Ask);
        await AssertAsync("Several datasets have a project of this name.", "trial", "--set=risk=low");

        Task AssertAsync(string words, params string[] line) =>
            AssertSaysAsync(words, ["node", "project", .. line, "--state", service.Folder["north"]]);
    }

    private static async Task AssertSaysAsync(string words, string[] line)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
        Assert.Contains(words, error, StringComparison.Ordinal);
        Assert.Equal(2, exitCode);
    }
}
