using DemoFl.Learning;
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

    /// <summary>Its result is the reason of an outage that has outlasted the connection, or null.</summary>
    public Task<string?> Watching { get; private set; } = Task.FromResult<string?>(null);

    /// <summary>Begins to watch, if the reason for which the party declines is an outage that it can check.</summary>
    public async Task NoteAsync(string? reason, CancellationToken ended)
    {
        if (session.TakesAvailability && Watching.IsCompleted && reason is not null && CheckOf(reason) is { } hasEnded)
        {
            await session.TellAsync(new NodeMessage.Availability(reason));
            Watching = Task.Run(() => WatchAsync(reason, hasEnded, ended), CancellationToken.None);
        }
    }

    private Func<CancellationToken, Task<bool>>? CheckOf(string reason)
    {
        if (reason == DropReasons.Unreachable && options.Trainer is ExternalTrainer trainer)
        {
            return async ended => await trainer.UnreadyAsync(ended) is null;
        }

        return DropReasons.IsDiskFault(reason) ? _ => Task.FromResult(DisclosureGate.Of(options).CanRecord()) : null;
    }

    private async Task<string?> WatchAsync(string reason, Func<CancellationToken, Task<bool>> hasEnded, CancellationToken ended)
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
            return reason;
        }
    }
}
