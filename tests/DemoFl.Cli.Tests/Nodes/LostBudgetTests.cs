using DemoFl.Privacy;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class LostBudgetTests : FolderTests
{
    [Fact]
    public async Task PrivateJob_DisclosureLogRemovedBeforeTheNodesFirstJob_IsRefused()
    {
        string book = Folder["alice-trial.csv.book"];
        await using var sites = await StandingFederation.StartAsync(Folder);
        sites.WriteTables("trial", 1);
        sites.WriteTables("registry", 1);
        OwnerBook.Open(book).Spend(PrivacySpending.Pure(9), PrivacyBudget.Usual);
        _ = sites.Start("alice", host => host with { KeepsBook = true });
        await sites.UntilAsync(presence => presence.Online.Any());

        File.Delete(book);
        var job = sites.RunAsync(1, "dataset=trial model=softmax epsilon=3 rounds=1");

        Assert.Contains("disclosure log has lost entries", await sites.HoldAsync(1, V1.HoldKind.Refused), StringComparison.Ordinal);
        Assert.False(File.Exists(book));
        sites.Suspend();
        await job;
    }
}
