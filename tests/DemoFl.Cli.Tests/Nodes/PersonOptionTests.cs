using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class PersonOptionTests : FolderTests
{
    /// <summary>Thirty persons with twelve rows each, of whom one has gout.</summary>
    private string Table =>
        Folder.Write(
            "t.csv",
            $"pseudonym,illness,y\n{string.Concat(Enumerable.Range(0, 360).Select(i => $"K{i / 12},{(i < 12 ? "gout" : "flu")},{i}\n"))}"
        );

    [Fact]
    public async Task Data_WithPerson_IsRememberedUntilTheOwnerSaysOtherwise()
    {
        string[] describe = ["describe", Table, "--out", Folder["s.json"]];
        await DataCommand.Create().RunAsync([.. describe, "--person", "pseudonym"]);
        await DataCommand.Create().RunAsync(describe);

        Assert.DoesNotMatch("gout|K1", await File.ReadAllTextAsync(Folder["s.json"]));

        await DataCommand.Create().RunAsync(["check", Table, "--schema", Folder["s.json"]]);
        await DataCommand.Create().RunAsync([.. describe, "--person", "none"]);
        await DataCommand.Create().RunAsync(describe);

        Assert.Contains("gout", TableSchema.Read(Folder["s.json"]).Fields[1].Levels);
    }
}
