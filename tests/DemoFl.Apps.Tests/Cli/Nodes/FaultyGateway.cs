using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>The treatment of one connection by a <see cref="FaultyGateway"/>.</summary>
/// <param name="Name">For a failed test's message.</param>
internal sealed record GatewayFault(string Name)
{
    /// <summary>The server to which the connection is passed; null for none.</summary>
    public Uri? Target { get; init; }

    /// <summary>The number of the target's bytes after which the connection is cut.</summary>
    public int Bytes { get; init; } = int.MaxValue;

    /// <summary>The gateway's own answer to the first bytes; null to close without reading.</summary>
    public byte[]? Answer { get; init; }

    public bool Resets { get; init; }
}

/// <summary>A TCP gateway on loopback that treats its first connections badly, and then passes all to its server.</summary>
internal sealed class FaultyGateway : IAsyncDisposable
{
    /// <summary>A fault ends, also for a client that would keep its connection.</summary>
    private static readonly TimeSpan FaultLength = TimeSpan.FromMilliseconds(400);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<GatewayFault> _faults;
    private readonly Task _accepting;

    public FaultyGateway(Uri server, IEnumerable<GatewayFault> faults)
    {
        _faults = new(faults);
        _listener.Start();
        Address = new Uri($"{server.Scheme}://{_listener.LocalEndpoint}");
        _accepting = AcceptAsync(new GatewayFault("none") { Target = server });
    }

    public Uri Address { get; }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync(GatewayFault healthy)
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                var client = await _listener.AcceptSocketAsync(_stop.Token);
                bool isFaulty = _faults.TryDequeue(out var fault);
                connections.Add(ServeAsync(client, fault ?? healthy, isFaulty ? FaultLength : Timeout.InfiniteTimeSpan));
            }
        }
        finally
        {
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAsync(Socket accepted, GatewayFault fault, TimeSpan length)
    {
        using var client = accepted;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        over.CancelAfter(length);
        client.NoDelay = true;
        client.LingerState = new LingerOption(fault.Resets, seconds: 0);
        if (fault.Target is { } target)
        {
            using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await server.ConnectAsync(IPAddress.Loopback, target.Port, over.Token);
            Task[] both = [CopyAsync(client, server, int.MaxValue, over.Token), CopyAsync(server, client, fault.Bytes, over.Token)];
            await Task.WhenAny(both);
            await over.CancelAsync();
            await Task.WhenAll(both);
        }
        else if (fault.Answer is { } answer)
        {
            await client.ReceiveAsync(new byte[4096], over.Token);
            await client.SendAsync(answer, over.Token);
        }
    }

    private static async Task CopyAsync(Socket from, Socket to, int limit, CancellationToken cancellation)
    {
        byte[] buffer = new byte[4096];
        for (int left = limit; left > 0; )
        {
            int count = await from.ReceiveAsync(buffer.AsMemory(0, Math.Min(left, buffer.Length)), cancellation);
            if (count == 0)
            {
                return;
            }

            await to.SendAsync(buffer.AsMemory(0, count), cancellation);
            left -= count;
        }
    }
}
