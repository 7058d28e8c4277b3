using DemoFl.Coordinator.Sessions;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Services;

/// <summary>
/// Detects two live processes with the same key, as after cloning a machine. The first keeps its session and both are notified. A restart
/// is not a duplicate, because the earlier process is silent.
/// </summary>
internal sealed class DuplicateKeyCheck(SessionTable sessions, TimeProvider clock)
{
    /// <summary>How long a dead process's last messages may still be in flight.</summary>
    private static readonly TimeSpan InFlight = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits until an earlier process with this key disconnects or exceeds the keep-alive timeout.</summary>
    /// <exception cref="RpcException">The earlier process is alive.</exception>
    public async Task RequireNoneAsync(Session session, CancellationToken cancellation)
    {
        if (
            session.OnlyLooks
            || session.Previews
            || sessions.Find(session.Node) is not { } earlier
            || earlier.Incarnation == session.Incarnation
        )
        {
            return;
        }

        await WaitAsync(() => !sessions.Has(earlier), InFlight, cancellation);
        long signs = earlier.Signs;
        await WaitAsync(() => !sessions.Has(earlier) || earlier.Signs > signs, KeepAlives.LongestSilence + InFlight, cancellation);
        if (sessions.Has(earlier) && earlier.Signs > signs)
        {
            earlier.Send(new ServerFrame { KeyShown = new KeyShown { From = session.From.Address } });
            throw JoinHandshake.Refused(
                StatusCode.FailedPrecondition,
                "KEY_IN_USE",
                $"another process, at {earlier.From.Address}, takes part with the same key; if this machine was copied, make a key of its own by `demofl keys node`, or else end one of the two"
            );
        }
    }

    private async Task WaitAsync(Func<bool> isSo, TimeSpan patience, CancellationToken cancellation)
    {
        for (long began = clock.GetTimestamp(); !isSo() && clock.GetElapsedTime(began) < patience; )
        {
            await Task.Delay(LookAgain, clock, cancellation);
        }
    }
}
