using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Node.Trainers;
using Grpc.Core;

namespace DemoFl.Node.Rounds;

/// <summary>
/// Reports an outage of the node's trainer or disk to a server that waits for it, checks every second, and reports its end. One per
/// connection; called from the node's loop.
/// </summary>
internal sealed class OutageWatch(NodeOptions options, ServerSession session, TimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Its result is an outage that has outlasted the connection, or null.</summary>
    public Task<Decline?> Watching { get; private set; } = Task.FromResult<Decline?>(null);

    /// <summary>Begins to watch, if the cause for which the party declines is an outage that it can check.</summary>
    public async Task NoteAsync(Decline? decline, CancellationToken ended)
    {
        if (session.TakesAvailability && Watching.IsCompleted && decline is not null && CheckOf(decline.Cause) is { } hasEnded)
        {
            await session.TellAsync(new NodeMessage.Availability(decline.Reason) { Cause = decline.Cause });
            Watching = Task.Run(() => WatchAsync(decline, hasEnded, ended), CancellationToken.None);
        }
    }

    private Func<CancellationToken, Task<bool>>? CheckOf(DeclineCause cause)
    {
        if (cause == DeclineCause.TrainerUnreachable && options.Trainer is ExternalTrainer trainer)
        {
            // Code may end when its service does, and only the next round starts it again.
            return trainer.Process?.ServiceProbe ?? (async ended => await trainer.UnreadyAsync(ended) is null);
        }

        return cause == DeclineCause.Unrecorded ? _ => Task.FromResult(NodeGate.Of(options).CanRecord()) : null;
    }

    private async Task<Decline?> WatchAsync(Decline outage, Func<CancellationToken, Task<bool>> hasEnded, CancellationToken ended)
    {
        try
        {
            while (!await hasEnded(ended))
            {
                await Task.Delay(Interval, clock, ended);
            }

            await session.TellAsync(new NodeMessage.Availability(null));
            return null;
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException or InvalidOperationException or IOException)
        {
            // The connection has ended, and the next one reports the outage again.
            return outage;
        }
    }
}
