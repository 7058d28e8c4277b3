using System.Diagnostics;
using DemoFl.Learning;

namespace DemoFl.Node.Rounds;

/// <summary>
/// Runs a party's training apart from rounds and connections, and keeps its result as <see cref="UnsentUpdate{T}"/> allows. The trainer
/// gets one call at a time. Thread-safe; one round at a time asks for an answer.
/// </summary>
internal sealed class KeptTraining
{
    private readonly Lock _gate = new();
    private readonly UnsentUpdate<Training> _unsent = new(training => _ = training.Stop.CancelAsync());

    /// <summary>Completes when the trainer's last call has returned. A cancelled one may be slow to notice.</summary>
    private Task _idle = Task.CompletedTask;
    private (RunId Run, V1.Job Job)? _checked;
    private (RunId Run, Stopwatch Newest, TimeSpan Before)? _times;

    /// <summary>Answers a request from the kept training, or from a new one. Cancellation ends the wait, but not the training.</summary>
    public async Task<PartyAnswer> AnswerAsync(
        IPartySubject subject,
        RoundOrder order,
        IRoundContent content,
        CancellationToken cancellation
    )
    {
        if (!order.AsksForTraining || subject is not ITrainingSubject steps)
        {
            // An evaluation needs the trainer.
            await (order.LocalTraining() is not null ? InterruptAsync().WaitAsync(cancellation) : Task.CompletedTask);
            return await subject.AnswerAsync(order, content, cancellation);
        }

        var training = Find(order, cancellation) ?? await StartAsync(steps, order, content, cancellation);
        var update = await training.Update.WaitAsync(cancellation);
        try
        {
            return steps.AnswerOf(order, update);
        }
        catch
        {
            // Such as an update that is not finite, which would fail every later round, too.
            await CancelAsync(order.Run);
            throw;
        }
    }

    /// <summary>The longer time of a run's last two trainings, of which the newest may still be running; zero without any.</summary>
    public TimeSpan TimeOf(RunId run)
    {
        lock (_gate)
        {
            if (_times is var (timed, newest, before) && timed == run)
            {
                return newest.Elapsed > before ? newest.Elapsed : before;
            }

            return default;
        }
    }

    /// <inheritdoc cref="UnsentUpdate{T}.Send"/>
    public void Send(RoundOrder order)
    {
        lock (_gate)
        {
            _unsent.Send(order);
        }
    }

    /// <inheritdoc cref="UnsentUpdate{T}.Observe"/>
    public void Observe(RunId run, Hash256 model)
    {
        lock (_gate)
        {
            _unsent.Observe(run, model);
        }
    }

    /// <summary>Cancels the training of a run, or with null of any run, and waits until the trainer has stopped.</summary>
    public Task CancelAsync(RunId? run)
    {
        lock (_gate)
        {
            if (run is not null && _unsent.Training?.Run != run)
            {
                return Task.CompletedTask;
            }

            _unsent.Cancel();
            return _idle;
        }
    }

    /// <summary>Asks the trainer for its objection to a job, unless it is training for that very job. Another job interrupts it.</summary>
    public async Task<string?> CheckAsync(RunId run, V1.Job job, Func<Task<string?>> objection, CancellationToken cancellation)
    {
        if (!_idle.IsCompleted && _checked?.Run == run && job.Equals(_checked.Value.Job))
        {
            return null;
        }

        await InterruptAsync().WaitAsync(cancellation);
        _checked = null;
        string? reason = await objection();
        _checked = reason is null ? (run, job) : null;
        return reason;
    }

    /// <summary>Cancels a training that is still running, and keeps a finished one.</summary>
    private Task InterruptAsync()
    {
        lock (_gate)
        {
            if (_unsent.Training is { Update.IsCompleted: false })
            {
                _unsent.Cancel();
            }

            return _idle;
        }
    }

    private Training? Find(RoundOrder order, CancellationToken cancellation)
    {
        lock (_gate)
        {
            cancellation.ThrowIfCancellationRequested();
            return _unsent.For(order) is { Update: { IsFaulted: false, IsCanceled: false } } training ? training : null;
        }
    }

    private async Task<Training> StartAsync(ITrainingSubject steps, RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        await _idle.WaitAsync(cancellation);
        var train = await steps.FetchAsync(order, content, cancellation);
        lock (_gate)
        {
            cancellation.ThrowIfCancellationRequested();
            var stop = new CancellationTokenSource();
            var training = new Training(order.Run, Task.Run(() => train(stop.Token), CancellationToken.None), stop);
            _unsent.Keep(order, training);
            _times = (order.Run, Stopwatch.StartNew(), _times?.Run == order.Run ? _times.Value.Newest.Elapsed : default);
            _idle = EndOfAsync(training.Update, _times.Value.Newest);
            return training;
        }
    }

    /// <summary>Unlike the training's own task, this one never faults and does not keep the update in memory.</summary>
    private static async Task EndOfAsync(Task training, Stopwatch time)
    {
        await training.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        time.Stop();
    }

    private sealed record Training(RunId Run, Task<LocalUpdate> Update, CancellationTokenSource Stop);
}
