using DemoFl.Diagnostics;
using DemoFl.Protocol;

namespace DemoFl.Cli.Tests.Nodes;

[Slow]
public sealed class KeepTryingTests : FolderTests
{
    private readonly SkippingClock _clock = new();

    [Fact]
    public async Task Node_ThatKeepsTrying_OutlastsHoursWithoutAServerAndExitsWithTheJob()
    {
        await using var federation = await StartAsync();
        var node = NodeWithFakeClock().RunAsync([.. Line(federation), "--keep-trying"]);
        await BeginOutageAsync(federation);

        await await Task.WhenAny(node, _clock.Hours.WhenAsync<int>(hours => hours >= 5));
        _clock.Skips = false;
        await federation.ReviveServerAsync();
        federation.JoinAll(1);

        await node.WaitAsync(RunningServer.Patience);
        await federation.CompleteAsync();
    }

    [Fact]
    public async Task Node_ByDefault_ExitsInTheSameOutage()
    {
        await using var federation = await StartAsync();
        var node = NodeWithFakeClock().RefusesAsync(Line(federation), ExitCode.Unreachable);
        await BeginOutageAsync(federation);

        await node.WaitAsync(RunningServer.Patience);
    }

    private static Task<Federation> StartAsync()
    {
        var rules = Rules.Of(nodes: 2, rounds: 1, Layout.Plain) with { KMin = 2 };
        return Federation.StartAsync(rules, Models.Parse("softmax", new InputShape(1, 8, 8), 3));
    }

    private string[] Line(Federation federation) =>
        ["--server", $"{federation.Address}", "--keys", Folder["keys"], "--data", Errors.Bad.Grey, "--allow-plain", "--log", "none"];

    private async Task BeginOutageAsync(Federation federation)
    {
        await federation.Events.WhenAsync<CoordinatorEvent.WaitingForNodes>(waiting => waiting is (1, _));
        await federation.FellServerAsync();
        _clock.Skips = true;
    }

    /// <summary>Skips an hour whenever the node sets a timer. The timers are real, so that no join times out by a skip.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private int _hours;

        public EventLog<int> Hours { get; } = new();

        public bool Skips
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }

        public override long GetTimestamp() => base.GetTimestamp() + (Volatile.Read(ref _hours) * 3600L * TimestampFrequency);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (Skips)
            {
                Hours.Add(Interlocked.Increment(ref _hours));
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }
    }

    private System.CommandLine.Command NodeWithFakeClock()
    {
        CommandContext.Current = CommandContext.Current with { Clock = _clock };
        return NodeCommand.Create();
    }
}
