using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class JobsServiceTests : FolderTests
{
    private readonly FakeTimeProvider _clock = Some.Clock();

    /// <summary>
    /// A job may be queued for hours without events.
    /// </summary>
    [Fact]
    public async Task Follow_JobInWhichNothingHappens_SendsKeepAlives()
    {
        var store = JobStore.Open(Folder.Path);
        uint number = (await store.AddAsync(new V1.JobEntry { Name = "job" }, source: null, _clock.GetUtcNow())).Number;
        using var keepAlives = new KeepAlives(_clock);
        using var hangUp = new CancellationTokenSource();
        var lines = new FakeResponses<JobEventLine>();
        var following = new JobsService(store, null!, null!, keepAlives, _clock).Follow(
            new JobNumber { Number = number },
            lines,
            new FakeCall(hangUp.Token) { UserState = { [Caller.Key] = new Caller("vera", AccessRole.Viewer, "", "", null!) } }
        );
        for (var passed = TimeSpan.Zero; passed < KeepAlives.LongestSilence; passed += TimeSpan.FromSeconds(1))
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.True(lines.Frames.TryRead(out var line));
        Assert.True(line.IsKeepAlive());
        await hangUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }
}
