using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests.Runs;

public sealed class LocalLeadersTests : FolderTests
{
    [Theory]
    [InlineData("rounds=3", 0, 2, "is the 2 other parties of a sum of 3. Another is the server with all 3 leaders", "no other node")]
    [InlineData("rounds=3", 1, 2, "is the 2 other parties", "the round needs every party")]
    [InlineData("candidates=a,b,c,node-001", 3, 2, "is the 2 other parties", "the round needs every party")]
    [InlineData("candidates=a,b,c", 3, 2, "is the 2 other parties", "no other node")]
    [InlineData("candidates=a,b,c,d,e leaders=4", 5, 2, "all 4 leaders, or with 3", null)]
    [InlineData("parties=6 processes=6", 0, 2, "is the 2 other parties", null)]
    [InlineData("parties=6 processes=6 k-min=5", 0, 3, "update is the server with all 3 leaders, or with 2", null)]
    [InlineData("parties=6 processes=6 k-min=5 layout=rotating on-leader-lost=abort", 0, 3, "update is all 3 leaders", "on-leader-lost")]
    [InlineData("epsilon=3", 0, 3, "update is the server with all 3 leaders", "no other node")]
    [InlineData("epsilon=3 leaders=2", 0, 2, "Another is all leaders with the other parties of a sum of 3.", "needs every party")]
    [InlineData("parties=4 processes=4", 0, 2, "the server alone could compare two sums", null)]
    [InlineData("layout=plain", 0, 1, "is the server alone.", "no leaders")]
    public async Task DryRun_SettingsAndSpares_DecideTheGuarantee(string keys, int spares, int coalition, string privacy, string? obstacle)
    {
        string[] line = ["--dry-run", "--allow-plain", "--spares", $"{spares}", "--folder", Folder["run"], .. Small.Job(keys.Split(' '))];

        var guarantee = (await RunCommand.Create().FactsAsync(line))["guarantee"]!.AsObject();

        Assert.Equal(coalition, guarantee.Number("coalition"));
        Assert.Contains(privacy, guarantee.Text("privacy"), StringComparison.Ordinal);
        Assert.Equal(obstacle is null, (bool)guarantee["survivesLostLeader"]!);
        Assert.Contains(obstacle ?? "can be replaced within a round", guarantee.Text("recovery"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "run --spares 1 --allow-plain --set layout=plain",
        "Nodes without data lead only with layout masked or rotating. Leave --spares out."
    )]
    [InlineData(
        "run --spares 2 --set candidates=a,b,c",
        "The candidates {names} are not names of this run's nodes. Correct them, or raise --spares to start them without data."
    )]
    [InlineData(
        "run --set processes=1 --set candidates=node-001-1,node-001-2,node-001-3",
        "Only {n} of the candidates can lead, because only a process's first party does. Raise processes."
    )]
    [InlineData("run --spares 4 --set candidates=a,b,c", "Some spares are not among the job's candidates. Lower --spares, or name them.")]
    [InlineData("node --no-data --data a.csv", "{option} is for a node with data, and this one has --no-data. Leave one of them out.")]
    public async Task Invoke_UnusableSpares_AreRefused(string line, string message)
    {
        string[] words = line.Split(' ');

        var (exitCode, _, error) = await ConsoleRun.InvokeAsync([.. words, words[0] == "run" ? "--folder" : "--keys", Folder["run"]]);

        ErrorTable.AssertSays(message, exitCode, error);
    }
}
