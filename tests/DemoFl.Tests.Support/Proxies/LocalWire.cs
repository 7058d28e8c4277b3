using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace DemoFl.Tests;

/// <summary>A loopback TCP proxy that forwards in both directions until either side closes.</summary>
internal abstract class LocalWire : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentBag<Task> _serving = [];
    private readonly Lock _gate = new();
    private readonly List<TcpClient> _ends = [];
    private readonly Uri _server;

    protected LocalWire(Uri server)
    {
        _server = server;
        _listener.Start();
        Address = new Uri($"{server.Scheme}://{_listener.LocalEndpoint}");
        _serving.Add(AcceptAsync());
    }

    /// <summary>The listening address.</summary>
    public Uri Address { get; }

    protected CancellationToken Stopping => _stop.Token;

    /// <summary>Closes all current connections; new ones are still accepted.</summary>
    public void Cut()
    {
        lock (_gate)
        {
            _ends.ForEach(e => e.Close());
            _ends.Clear();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Stop();
        Cut();
        while (_serving.TryTake(out var serving))
        {
            await serving;
        }

        _stop.Dispose();
    }

    /// <summary>Connects to the server and returns the two streams to forward between.</summary>
    protected virtual async Task<(Stream Near, Stream Far)> OpenAsync(Stream near, Func<Task<Stream>> connect) => (near, await connect());

    /// <summary>Returns an observer of one direction's bytes, called before they are forwarded.</summary>
    protected virtual Action<ReadOnlyMemory<byte>> Follow(bool isToServer) => _ => { };

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _serving.Add(ServeAsync(await _listener.AcceptTcpClientAsync(Stopping)));
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or InvalidOperationException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var near = client;
        using var far = new TcpClient { NoDelay = true };
        near.NoDelay = true;
        lock (_gate)
        {
            _ends.AddRange([near, far]);
        }

        try
        {
            var (here, there) = await OpenAsync(near.GetStream(), async () =>
            {
                await far.ConnectAsync(IPAddress.Loopback, _server.Port, Stopping);
                return far.GetStream();
            });
            await Task.WhenAny(PassAsync(here, there, Follow(isToServer: true)), PassAsync(there, here, Follow(isToServer: false)));
        }
        catch (Exception e)
            when (e
                    is IOException
                        or SocketException
                        or OperationCanceledException
                        or ObjectDisposedException
                        or InvalidOperationException
                        or System.Security.Authentication.AuthenticationException
            )
        {
            // One side was closed; close the other too.
        }
    }

    private async Task PassAsync(Stream from, Stream to, Action<ReadOnlyMemory<byte>> follow)
    {
        byte[] buffer = new byte[64 * 1024];
        while (await from.ReadAsync(buffer, Stopping) is > 0 and var count)
        {
            follow(buffer.AsMemory(0, count));
            await to.WriteAsync(buffer.AsMemory(0, count), Stopping);
        }
    }
}
