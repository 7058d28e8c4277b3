using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// Stall watchdog for a local run that waits for its nodes. There is no timeout while nodes keep joining; a wait without progress is
/// reported and eventually aborted. Thread-safe.
/// </summary>
/// <param name="parties">Number of nodes started. Each reads a key and loads data before it joins.</param>
/// <param name="clock">The time source.</param>
internal sealed class StallWatchdog(int parties, TimeProvider clock)
{
    /// <summary>Interval between stall reports, and the delay before the first.</summary>
    public static readonly TimeSpan Pace = TimeSpan.FromSeconds(15);

    private const string Nobody = "no node is here yet";

    private readonly Lock _gate = new();
    private long _lastChange = clock.GetTimestamp();
    private string? _waitingFor = Nobody;
    private int _most;

    /// <summary>Stall timeout: two minutes, plus one minute per 600 nodes, since they share this machine.</summary>
    public TimeSpan Patience { get; } = TimeSpan.FromMinutes(2) + (parties * TimeSpan.FromMilliseconds(100));

    /// <summary>Records a server event. Nodes that leave and rejoin do not count as progress.</summary>
    public void On(RunLine line)
    {
        if (RunLine.DiagnosticOf(line) is not null)
        {
            // A warning at the start does not end the wait for the nodes.
            return;
        }

        int? count = line switch
        {
            RunLine.WaitingForNodes m => m.Present,
            RunLine.WaitingForCandidates m => m.Processes,
            _ => null,
        };
        lock (_gate)
        {
            if (count is not { } present)
            {
                _waitingFor = line is RunLine.Listening ? Nobody : null;
                _most = 0;
                _lastChange = clock.GetTimestamp();
                return;
            }

            if (_waitingFor is null || present > _most)
            {
                _lastChange = clock.GetTimestamp();
                _most = present;
            }

            _waitingFor = EventWords.Of(line);
        }
    }

    /// <summary>The cause and duration of a stall of at least <see cref="Pace"/>; null while the run makes progress.</summary>
    public (string WaitingFor, TimeSpan Unchanged)? Look()
    {
        lock (_gate)
        {
            var unchanged = clock.GetElapsedTime(_lastChange);
            return _waitingFor is null || unchanged < Pace ? null : (_waitingFor, unchanged);
        }
    }

    /// <summary>Reports a stall periodically until it times out.</summary>
    /// <param name="say">Receives the events.</param>
    /// <param name="complaint">Returns the last error of a node process, or an empty string.</param>
    /// <param name="cancellation">Cancelled when the run ends.</param>
    /// <returns>The error that aborts the run after <see cref="Patience"/> without progress.</returns>
    public async Task<CliException> WatchAsync(Action<RunLine> say, Func<string> complaint, CancellationToken cancellation)
    {
        using var pace = new PeriodicTimer(Pace, clock);
        while (true)
        {
            await pace.WaitForNextTickAsync(cancellation);
            if (Look() is var (waitingFor, unchanged))
            {
                if (unchanged >= Patience)
                {
                    return End(waitingFor, unchanged, complaint());
                }

                say(new RunLine.StandingStill(waitingFor, (int)unchanged.TotalSeconds));
            }
        }
    }

    public static CliException End(string waitingFor, TimeSpan unchanged, string complaint) =>
        new(
            $"The run has stalled: {waitingFor}, and nothing has changed for {(int)unchanged.TotalSeconds} s. {(complaint.Length > 0 ? $"{complaint} " : "")}"
                + "Use fewer parties or processes, or reduce other load on this machine.",
            ExitCode.Failed
        );
}
