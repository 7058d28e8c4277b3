using DemoFl.Diagnostics;
using DemoFl.Hosting.Nodes;
using DemoFl.Relay.Hosting;
using DemoFl.Sites;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class AwaitedTrainerTests : FolderTests
{
    private readonly HourlyClock _clock = new();

    [Fact]
    public async Task Node_ThatStays_WaitsHoursForItsTrainerAndThenJoins()
    {
        var sink = new DiagnosticSink(_ => { });
        DiagnosticSink.Current = sink;
        await using var federation = await SignTables.StartAsync(Folder);
        var node = federation.Start("alice", WithTrainer);

        await await Task.WhenAny(node, _clock.Paused);
        Assert.Contains(sink.All, note => note.Code == "trainer-awaited");
        Assert.Empty(federation.Current.Presence.Online);

        // A trainer without a health service is ready once it listens.
        var builder = BareHost.CreateBuilder();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(Folder["t"], end => end.Protocols = HttpProtocols.Http2));
        await using var trainer = builder.Build();
        await trainer.StartAsync();
        (await _clock.Paused).Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);

        await await Task.WhenAny(node, federation.UntilAsync(presence => presence.Online.Count == 1));
        Assert.Single(federation.Current.Presence.Online);
        Assert.DoesNotContain(sink.All, note => note.Code == "trainer-awaited");
    }

    [Fact]
    public async Task Node_ThatDoesNotStay_ExitsWithoutItsTrainer()
    {
        await using var federation = await SignTables.StartAsync(Folder);

        var node = federation.Start("alice", host => WithTrainer(host) with { Stays = false });

        var failure = await Assert.ThrowsAsync<CliException>(() => Task.WhenAny(node, _clock.Paused).Unwrap());
        Assert.Contains("is not ready", failure.Message, StringComparison.Ordinal);
    }

    private NodeHost WithTrainer(NodeHost host) =>
        host with
        {
            Data = DataSettings.Empty.WithNamed([$"scans=trainer:unix:{Folder["t"]}"], []),
            Clock = _clock,
        };

    /// <summary>The first timers skip an hour each and fire at once. The next one waits for the test, and later ones are real.</summary>
    private sealed class HourlyClock : TimeProvider
    {
        private const int Hours = 5;

        private readonly TaskCompletionSource<ITimer> _paused = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _timers;

        public Task<ITimer> Paused => _paused.Task;

        public override long GetTimestamp() =>
            base.GetTimestamp() + (Math.Min(Volatile.Read(ref _timers), Hours) * 3600L * TimestampFrequency);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            int number = Interlocked.Increment(ref _timers);
            if (number != Hours + 1)
            {
                return base.CreateTimer(callback, state, number <= Hours ? TimeSpan.Zero : dueTime, period);
            }

            var timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
            _paused.SetResult(timer);
            return timer;
        }
    }
}
