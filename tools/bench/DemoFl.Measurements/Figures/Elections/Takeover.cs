using System.Diagnostics;
using DemoFl.Institution;

namespace DemoFl.Measurements.Figures.Elections;

/// <summary>From a moment on which nobody coordinates, in seconds.</summary>
/// <param name="Coordinator">Until a majority had elected one.</param>
/// <param name="Leaders">Until leaders were seated: voted for, counted and agreed on. Null where too few are left to lead.</param>
/// <param name="Round">Until every institution had its keys and a round was open.</param>
/// <param name="Cores">How many processors this process kept busy meanwhile, on average.</param>
internal sealed record Takeover(double Coordinator, double? Leaders, double? Round, double Cores);

/// <summary>Watches institutions of this process from the moment at which it is made. Thread-safe.</summary>
internal sealed class TakeoverClock
{
    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly TimeSpan _usedBefore = Environment.CpuUsage.TotalTime;
    private readonly TaskCompletionSource<TimeSpan> _coordinator = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<TimeSpan> _leaders = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<TimeSpan> _round = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_began);

    public void On(InstitutionEvent happened)
    {
        if (happened is InstitutionEvent.Follows { IsSelf: true })
        {
            _coordinator.TrySetResult(Elapsed);
        }
    }

    public void On(CoordinatorEvent happened)
    {
        if (happened is CoordinatorEvent.LeadersSeated)
        {
            _leaders.TrySetResult(Elapsed);
        }
        else if (happened is CoordinatorEvent.RoundStarted)
        {
            _round.TrySetResult(Elapsed);
        }
    }

    /// <summary>Waits for what is to come.</summary>
    /// <param name="leads">Whether enough are left to lead.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<Takeover> ReadAsync(bool leads, CancellationToken cancellation)
    {
        var coordinator = await _coordinator.Task.WaitAsync(cancellation);
        TimeSpan? leaders = leads ? await _leaders.Task.WaitAsync(cancellation) : null;
        TimeSpan? round = leads ? await _round.Task.WaitAsync(cancellation) : null;
        double cores = (Environment.CpuUsage.TotalTime - _usedBefore) / Elapsed;
        return new Takeover(Seconds(coordinator), leaders is { } l ? Seconds(l) : null, round is { } r ? Seconds(r) : null, Math.Round(cores, 2));
    }

    private static double Seconds(TimeSpan time) => Math.Round(time.TotalSeconds, 3);
}
