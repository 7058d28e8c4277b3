using System.Diagnostics;
using System.Threading.Channels;
using DemoFl.Measurements.Federations;
using DemoFl.Relay;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// A federation that pauses after each commit, so that rounds of different kinds can be interleaved. A shared machine's speed varies within
/// seconds.
/// </summary>
internal sealed class PacedFederation : IAsyncDisposable
{
    private readonly Channel<bool> _asked = Channel.CreateUnbounded<bool>();
    private readonly Channel<CoordinatorEvent> _ended = Channel.CreateUnbounded<CoordinatorEvent>();
    private readonly Task _run;

    private PacedFederation(IdleFederation federation, int rounds) =>
        _run = RunAsync(federation, rounds, new Watch { Happened = On, Reported = report => Traffic = report.Traffic });

    /// <summary>The bytes of the last round.</summary>
    public TrafficCount Traffic { get; private set; }

    /// <summary>Joins the nodes and runs a first round.</summary>
    /// <param name="federation">The federation's settings.</param>
    /// <param name="rounds">Number of rounds that will be requested.</param>
    public static async Task<PacedFederation> StartAsync(IdleFederation federation, int rounds)
    {
        var paced = new PacedFederation(federation, rounds + 1);
        await paced.CommittedAsync();
        return paced;
    }

    /// <summary>Measures the next round, from commit to commit.</summary>
    /// <exception cref="MeasurementException">The round was not committed.</exception>
    public async Task<Cost> RoundAsync()
    {
        long begin = Stopwatch.GetTimestamp();
        var cpu = Environment.CpuUsage.TotalTime;
        _asked.Writer.TryWrite(true);
        await CommittedAsync();
        return new Cost(Stopwatch.GetElapsedTime(begin).TotalSeconds, (Environment.CpuUsage.TotalTime - cpu).TotalSeconds);
    }

    /// <summary>Lets it run to its end.</summary>
    public async ValueTask DisposeAsync()
    {
        _asked.Writer.TryComplete();
        await _run;
    }

    private async Task RunAsync(IdleFederation federation, int rounds, Watch watch)
    {
        try
        {
            await federation.RunAsync(rounds, watch);
        }
        finally
        {
            _ended.Writer.TryComplete();
        }
    }

    private async Task CommittedAsync()
    {
        if (!await _ended.Reader.WaitToReadAsync())
        {
            await _run;
            throw new MeasurementException("The run has had all its rounds.");
        }

        if (await _ended.Reader.ReadAsync() is CoordinatorEvent.Aborted aborted)
        {
            throw new MeasurementException($"A round was aborted: {aborted.Reason}");
        }
    }

    /// <summary>Runs on the coordinator's loop before nodes are notified. The thread pool compensates for the blocked thread.</summary>
    private void On(CoordinatorEvent happened)
    {
        if (happened is CoordinatorEvent.Committed or CoordinatorEvent.Aborted)
        {
            _ended.Writer.TryWrite(happened);
            _asked.Reader.WaitToReadAsync().AsTask().Wait();
            _asked.Reader.TryRead(out _);
        }
    }
}
