using DemoFl.Privacy;

namespace DemoFl.Cli.Tests.Nodes;

[Slow]
public sealed class LostBudgetTests : FolderTests
{
    /// <summary>A node that joined and then refused each round would make the other sites spend their budgets.</summary>
    [Fact]
    public async Task PrivateJob_DisclosureLogEmptiedAfterAnEarlierJob_IsRefusedBeforeTheNodeJoins()
    {
        const string Job = "dataset=trial model=softmax epsilon=1 rounds=1";
        await using var sites = await SignTables.StartAsync(Folder);
        sites.WriteTables("trial", 1);
        sites.WriteTables("registry", 1);
        sites.StartAll(host => host with { KeepsBook = true });
        await sites.RunAsync(1, Job);
        File.WriteAllText(Folder["alice-trial.csv.book"], "");

        var job = sites.RunAsync(2, Job);

        Assert.Contains("disclosure log has lost entries", await sites.HoldAsync(2, V1.HoldKind.Refused), StringComparison.Ordinal);
        sites.Suspend();
        await job;
    }

    [Fact]
    public async Task PrivateJob_DisclosureLogEmptiedBetweenItsTurns_IsRefusedBeforeTheNodeRejoins()
    {
        const string Job = "dataset=trial model=softmax epsilon=1 rounds=50";
        await using var sites = await SignTables.StartAsync(Folder);
        sites.WriteTables("trial", 1);
        sites.WriteTables("registry", 1);
        sites.StartAll(host => host with { KeepsBook = true });
        Assert.Null(await sites.RunUntilRoundAsync(1, Job, round: 2));
        File.WriteAllText(Folder["alice-trial.csv.book"], "");

        var job = sites.RunAsync(1, Job);

        Assert.Contains("disclosure log has lost entries", await sites.HoldAsync(1, V1.HoldKind.Refused), StringComparison.Ordinal);
        sites.Suspend();
        await job;
    }

    [Fact]
    public async Task PrivateJob_DisclosureLogRemovedUnderAnIdleNode_IsRefusedAfterItsRestart()
    {
        string book = Folder["alice-trial.csv.book"];
        OwnerBook.Open(book).Spend(PrivacySpending.Pure(9), PrivacyBudget.Usual);
        await using (var idle = await SignTables.StartAsync(Folder))
        {
            idle.WriteTables("trial", 1);
            idle.WriteTables("registry", 1);
            _ = idle.Start("alice", host => host with { KeepsBook = true });
            await idle.UntilAsync(presence => presence.Online.Count > 0);
            File.Delete(book);
        }

        Assert.True(File.Exists($"{book}.last-seen"));
        await using var sites = await SignTables.StartAsync(Folder);
        _ = sites.Start("alice", host => host with { KeepsBook = true });
        var job = sites.RunAsync(1, "dataset=trial model=softmax epsilon=3 rounds=1");

        Assert.Contains("disclosure log has lost entries", await sites.HoldAsync(1, V1.HoldKind.Refused), StringComparison.Ordinal);
        Assert.False(File.Exists(book));
        sites.Suspend();
        await job;
    }

    [Fact]
    public async Task DisclosureLog_RemovedWithItsTableUnderAnIdleNode_ContinuesInTheStateFolder()
    {
        string book = Folder["alice-trial.csv.book"];
        OwnerBook.Open(book).Spend(PrivacySpending.Pure(9), PrivacyBudget.Usual);
        await using (var idle = await SignTables.StartAsync(Folder))
        {
            idle.WriteTables("trial", 1);
            idle.WriteTables("registry", 1);
            _ = idle.Start("alice", host => host with { KeepsBook = true });
            await idle.UntilAsync(presence => presence.Online.Count > 0);
            File.Delete(Folder["alice-trial.csv"]);
            File.Delete(book);
        }

        string kept = Assert.Single(Directory.GetFiles(Folder.Path, "*-alice-trial.csv.book", SearchOption.AllDirectories));
        Assert.Equal(9, OwnerBook.Open(kept).Loss().EpsilonAt(1e-6), 0.01);
    }
}
