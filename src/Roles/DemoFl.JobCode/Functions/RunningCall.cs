using DemoFl.Protocol;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>
/// Computes one call at a time apart from rounds and connections, so that a round which is repeated after a lost leader finds the work
/// under way. Another call abandons it, and so does a minute in which no round asks for it. Thread-safe.
/// </summary>
/// <param name="idle">Completes when the first computation may begin.</param>
/// <param name="clock">Times that minute.</param>
internal sealed class RunningCall(Task idle, TimeProvider clock)
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    /// <summary>Completes when all computations so far have returned. It never faults, and keeps no result in memory.</summary>
    private Task _idle = idle;
    private Computation? _current;

    /// <summary>The last computation that outlasts rounds, until it has succeeded or a round has received its fault.</summary>
    private Computation? _unheard;

    /// <summary>
    /// Whether a computation goes on without a round. A site that waits for a scheduler is in no round, and two such sites would otherwise
    /// abandon their work in turns.
    /// </summary>
    public bool OutlastsRounds { get; init; }

    /// <summary>Whether a computation is under way, and has not been abandoned.</summary>
    public bool IsBusy => Volatile.Read(ref _current) is not null;

    /// <summary>Waits for the computation of this call, which it starts unless it is under way.</summary>
    /// <exception cref="OperationCanceledException">The round has ended, or the computation was abandoned.</exception>
    public async Task<CallValue> AwaitAsync(Hash256 call, Func<CancellationToken, Task<CallValue>> compute, CancellationToken round)
    {
        var computation = Join(call, compute, round);
        try
        {
            return await computation.Result.WaitAsync(round);
        }
        catch (CallFaultException)
        {
            Interlocked.CompareExchange(ref _unheard, null, computation);
            throw;
        }
        finally
        {
            Leave(computation);
        }
    }

    /// <summary>Cancels the computation. The task completes when it has returned.</summary>
    public Task AbandonAsync()
    {
        using var scope = _gate.EnterScope();
        _ = _current?.Stop.CancelAsync();
        _current = null;
        return _idle;
    }

    private Computation Join(Hash256 call, Func<CancellationToken, Task<CallValue>> compute, CancellationToken round)
    {
        using var scope = _gate.EnterScope();
        round.ThrowIfCancellationRequested();
        if (_unheard is { Result.Exception.InnerException: CallFaultException } failed && failed.Call == call)
        {
            // The call has been charged, and computing it again would charge it twice.
            failed.Rounds++;
            return failed;
        }

        if (_current is not { Result.IsCompleted: false, Stop.IsCancellationRequested: false } || _current.Call != call)
        {
            var earlier = AbandonAsync();
            var stop = new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
            _current = new Computation(call, Task.Run(() => RunAsync(earlier, compute, stop.Token), CancellationToken.None), stop);
            _unheard = OutlastsRounds ? _current : null;
            _idle = ForgetAsync(_current);
        }

        _current.Rounds++;
        _current.Stop.CancelAfter(Timeout.InfiniteTimeSpan);
        return _current;
    }

    private void Leave(Computation computation)
    {
        using var scope = _gate.EnterScope();
        computation.Rounds--;
        if (computation is { Rounds: 0, Result.IsCompleted: false } && !OutlastsRounds)
        {
            computation.Stop.CancelAfter(Patience);
        }
    }

    private static async Task<CallValue> RunAsync(Task earlier, Func<CancellationToken, Task<CallValue>> compute, CancellationToken stop)
    {
        await earlier;
        stop.ThrowIfCancellationRequested();
        return await compute(stop);
    }

    private async Task ForgetAsync(Computation computation)
    {
        await ((Task)computation.Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        using var scope = _gate.EnterScope();
        _current = ReferenceEquals(_current, computation) ? null : _current;
        if (computation.Result.IsCompletedSuccessfully)
        {
            Interlocked.CompareExchange(ref _unheard, null, computation);
        }
    }

    private sealed record Computation(Hash256 Call, Task<CallValue> Result, CancellationTokenSource Stop)
    {
        /// <summary>The rounds that wait for it.</summary>
        public int Rounds { get; set; }
    }
}
