using DemoFl.Coordinator.Reports;

namespace DemoFl.Cli.Tests.Processes;

[Slow]
public sealed class DefaultTestSetTests : FolderTests
{
    [Theory]
    [InlineData("seed=1", false)]
    [InlineData("data=generated", true)]
    public async Task Server_NodesWithTheirOwnData_HasATestSetOnlyIfTheJobNamesOne(string setting, bool hasTestSet)
    {
        string command = $"server --json --port 0 --set parties=3 --set rounds=1 --set model=mlp:4 --set {setting}";
        using var server = Demofl.Start(command, ["--folder", Folder["run"], .. Small.Patient]);
        string address = (await server.EventAsync("listening")).Text("address");
        using var first = Small.Third(Folder, address, 0);
        using var second = Small.Third(Folder, address, 1);
        using var third = Small.Third(Folder, address, 2);

        await server.EndAsync().SucceededAsync();

        var round = Assert.Single(RunReport.Read(Folder["run", RunReport.FileName])!.Rounds);
        Assert.Equal(hasTestSet, round.Accuracy is not null);
    }
}
