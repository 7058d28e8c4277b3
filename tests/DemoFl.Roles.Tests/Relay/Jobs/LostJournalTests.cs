namespace DemoFl.Relay.Tests.Jobs;

public sealed class LostJournalTests : FolderTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    [Fact]
    public async Task Job_JournalRemovedBetweenTurns_FailsInsteadOfStartingAgain()
    {
        await using (var earlier = await TestService.StartAsync(Folder["server"]))
        {
            await earlier.SubmitAsync();
            await earlier.UntilAsync(1, job => job is { State: JobState.Running, Waiting.Length: > 0 }, Step);
        }

        File.Delete(Folder["server", "jobs", "0001", "journal"]);
        await using var service = await TestService.StartAsync(Folder["server"]);

        var failed = await service.UntilAsync(1, job => job.State == JobState.Failed, Step);
        Assert.Contains("journal was removed", failed.Reason, StringComparison.Ordinal);
    }
}
