using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Models;
using DemoFl.Relay.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution;

/// <summary>
/// This institution's work while the others have elected it to coordinate: the coordinator of a server's run, over a journal that all keep. One office after another.
/// </summary>
/// <param name="job">The run's.</param>
/// <param name="durable">What all agree on.</param>
/// <param name="progress">The state to resume from.</param>
/// <param name="supply">Fetches the last model if it is missing.</param>
/// <param name="fatal">Told what makes it impossible to go on.</param>
/// <param name="observer">Told what happens in the run.</param>
/// <param name="listener">Where calls for the run come in.</param>
/// <param name="clock">For waits.</param>
internal sealed class ElectedCoordinator(
    Job job, IDurableRun durable, CommittedProgress progress, ModelSupply supply,
    TaskCompletionSource<Exception> fatal, IInstitutionObserver observer, Listener listener, TimeProvider clock) : IDisposable
{
    private static readonly TimeSpan LookAround = TimeSpan.FromMilliseconds(50);

    private readonly ILogger _logger = listener.Loggers.CreateLogger<ElectedCoordinator>();
    private CancellationTokenSource _until = new();
    private Task _last = Task.CompletedTask;

    /// <summary>Coordinates from this state on, until <see cref="End"/> or the end of the run. Called from the consensus loop, as is that.</summary>
    public void Begin(ConsensusSnapshot state)
    {
        _until.Dispose();
        _until = new CancellationTokenSource();
        _last = CoordinateAsync(_last, state, _until.Token);
    }

    /// <summary>Another coordinates: nothing more is said or done here.</summary>
    public void End() => _until.Cancel();

    /// <summary>Waits for the last office to be over.</summary>
    public Task FinishAsync() => _last;

    public void Dispose() => _until.Dispose();

    private async Task CoordinateAsync(Task earlier, ConsensusSnapshot state, CancellationToken whileElected)
    {
        await earlier;
        await Task.Yield();
        Log.TookOffice(_logger, state.LastRound.Next);
        try
        {
            await FetchLastAsync(state, whileElected);

            // Every institution judges for itself, but where a round is judged before it is committed.
            var coordinated = job.Rules.StopsEarly ? job : job with { HeldOut = null };
            await listener.CoordinateAsync(coordinated, durable, progress.Of(state), observer, whileElected);
        }
        catch (OperationCanceledException) when (whileElected.IsCancellationRequested)
        {
            Log.LeftOffice(_logger);
        }
        catch (Exception e)
        {
            fatal.TrySetResult(e);
        }
    }

    /// <summary>Some of those that are reached have the last model: it was committed by a majority, and another one elected this institution.</summary>
    private async Task FetchLastAsync(ConsensusSnapshot state, CancellationToken whileElected)
    {
        while (state.Round is { } last && !await supply.TryFetchAsync(last, null))
        {
            await Task.Delay(LookAround, clock, whileElected);
        }
    }
}
