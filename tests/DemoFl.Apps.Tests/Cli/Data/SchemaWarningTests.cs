using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Sites.Tests.Projects;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Data;

/// <summary>A job warns of the parts of its schema that nobody has settled.</summary>
public sealed class SchemaWarningTests : FolderTests
{
    [Theory]
    [InlineData("task=training")]
    [InlineData("task=trees")]
    [InlineData("task=statistics")]
    public void Job_WithAnEpsilon_WarnsOfDraftedBoundsUntilTheMarkIsRemoved(string task)
    {
        string table = Folder.Write("t.csv", $"dose,y\n{string.Concat(Enumerable.Range(0, 60).Select(i => $"{i}.5,{i % 2 == 0}\n"))}");
        string draft = TableDescription.Of(table, "y").ToFileJson();

        Assert.Contains("'dose' were drafted", Assert.Single(WarningsOf(draft, task, "epsilon=1")), StringComparison.Ordinal);
        Assert.Empty(WarningsOf(draft, task));
        Assert.Empty(WarningsOf(draft.Replace("\"drafted\": true", "", StringComparison.Ordinal), task, "epsilon=1"));
    }

    [Theory]
    [InlineData("task=training")]
    [InlineData("task=statistics")]
    public async Task Job_AtSitesWithAnEpsilonAndDraftedBounds_IsRefusedUnlessItHasBegun(string task)
    {
        string table = Folder.Write("t.csv", $"dose,y\n{string.Concat(Enumerable.Range(0, 60).Select(i => $"{i}.5,{i % 2 == 0}\n"))}");
        string draft = TableDescription.Of(table, "y").ToFileJson();
        string[] keys = [$"schema={Folder.Write("s.json", draft)}", task, "epsilon=1"];
        await using var service = await TrialProject.StartAsync(sites: 0);

        var atServer = Assert.Throws<SettingsException>(() => JobFactory.MakeForSites(JobFile.Read(null, keys)));
        var atService = await Assert.ThrowsAsync<CliException>(() => service.SubmitAsync(["project=none", .. keys]));

        Assert.All([atServer.Message, atService.Message], text => Assert.Contains("'dose' were drafted", text, StringComparison.Ordinal));
        JobFactory.MakeForSites(JobFile.Read(null, keys).ForResuming());
        Folder.Write("s.json", draft.Replace("\"drafted\": true", "", StringComparison.Ordinal));
        Assert.Equal(1u, await service.SubmitAsync(["project=none", .. keys]));
    }

    [Fact]
    public void Model_WithTextColumns_NamesThoseThatAreNeitherExcludedNorIdentifiers()
    {
        const string Schema = """
            {"fields": [{"name": "ward"}, {"name": "remark", "exclude": true}, {"name": "patient"}, {"name": "visit_id"},
              {"name": "x", "type": "number"}, {"name": "y", "type": "boolean"}], "target": "y"}
            """;

        Assert.StartsWith("The model does not use 'ward', which", Assert.Single(WarningsOf(Schema)), StringComparison.Ordinal);
    }

    private string[] WarningsOf(string schema, params string[] keys)
    {
        var job = JobFactory.Make(JobFile.Read(null, [$"schema={Folder.Write("s.json", schema)}", .. keys]));
        return [.. job.Description.Diagnostics.WarningTexts()];
    }
}
