namespace DemoFl.Jobs.Tests;

public sealed class TableProgressTests
{
    [Fact]
    public async Task Resume_WithMoreRounds_CountsOnlyTrainingRounds()
    {
        using var owners = new TableOwners(classes: 2);
        await owners.RunAsync("rounds=2");
        await owners.RunAsync("rounds=3");

        var report = await owners.RunAsync("rounds=5");

        Assert.Equal([0, 1, 2, 2, 3, 3, 4, 5, 5], report.Rounds.Select(r => r.Progress!.Done));
        Assert.Equal(5, report.Rounds.Count(r => r.Subject is null));
        Assert.Equal(("5 rounds committed", new TaskProgress(5, 5)), (report.Reason, report.Rounds[^1].Progress));
    }
}
