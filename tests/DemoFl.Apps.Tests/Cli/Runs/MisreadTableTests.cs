namespace DemoFl.Cli.Tests.Runs;

/// <summary>The analyst learns why a site refuses a table that would be misread, but none of its values.</summary>
public sealed class MisreadTableTests : FolderTests
{
    private const string Schema = """
        {"fields": [{"name": "age", "type": "number"}, {"name": "pain", "type": "string", "categories": ["Mild", "Severe"]}]}
        """;

    [Theory]
    [InlineData("-999,Mild", "'age' has a value that looks like a missing-value code", "-999")]
    [InlineData("50,None", "'pain' has a marker that may be a category", "'None'")]
    public async Task Query_MisreadCellAtOneSite_ReportsTheCauseWithoutTheCell(string row, string cause, string cell)
    {
        string rows = "age,pain\n" + string.Concat(Enumerable.Range(0, 60).Select(i => $"{40 + (i % 20)},Mild\n"));
        string[] tables = [Folder.Write("a.csv", rows + row), Folder.Write("b.csv", rows), Folder.Write("c.csv", rows)];
        string[] job = [$"--folder={Folder["run"]}", $"--set=schema={Folder.Write("s.json", Schema)}"];

        var (exitCode, _, error) = await Demofl.RunAsync("run --set=task=statistics", [.. job, .. tables.Select(t => $"--party={t}")]);

        string reason = (string)JsonNode.Parse(File.ReadAllText(Folder["run", "report.json"]))!["reason"]!;
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Contains(cause, reason, StringComparison.Ordinal);
        Assert.DoesNotContain(cell, reason, StringComparison.Ordinal);
        Assert.Contains(cell, error, StringComparison.Ordinal);
    }
}
