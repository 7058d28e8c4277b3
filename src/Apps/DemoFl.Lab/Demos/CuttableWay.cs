using System.Net;
using System.Net.Sockets;

namespace DemoFl.Lab.Demos;

/// <summary>
/// A way over TCP to a process on this machine, which can be cut and opened again: for demonstrations. It listens on a free port before anybody knows where the
/// process will. Thread-safe.
/// </summary>
internal sealed class CuttableWay : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _accepting;
    private CancellationTokenSource _cut = new();
    private int _target;
    private bool _isCut;

    public CuttableWay()
    {
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = AcceptAsync();
    }

    /// <summary>Where it listens.</summary>
    public int Port { get; }

    /// <summary>Where the process listens by now.</summary>
    public void LeadTo(int port) => Volatile.Write(ref _target, port);

    /// <summary>Ends what passes, and lets nothing more pass.</summary>
    public void Cut()
    {
        lock (_gate)
        {
            _isCut = true;
            _cut.Cancel();
        }
    }

    public void Open()
    {
        lock (_gate)
        {
            (_isCut, _cut) = (false, new CancellationTokenSource());
        }
    }

    public async ValueTask DisposeAsync()
    {
        Cut();
        await _stop.CancelAsync();
        _listener.Stop();
        await _accepting;
        _cut.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var client = await _listener.AcceptTcpClientAsync(_stop.Token);
                lock (_gate)
                {
                    _ = _isCut || _target == 0 ? EndAsync(client) : PassAsync(client, _target, _cut.Token);
                }
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException || _stop.IsCancellationRequested)
            {
                // A client that went before it was accepted, or the end.
            }
        }
    }

    private static Task EndAsync(TcpClient client)
    {
        client.Dispose();
        return Task.CompletedTask;
    }

    private static async Task PassAsync(TcpClient client, int port, CancellationToken cut)
    {
        using (client)
        using (var target = new TcpClient { NoDelay = true })
        {
            try
            {
                client.NoDelay = true;
                await target.ConnectAsync(IPAddress.Loopback, port, cut);
                await Task.WhenAny(
                    client.GetStream().CopyToAsync(target.GetStream(), cut), target.GetStream().CopyToAsync(client.GetStream(), cut));
            }
            catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
            {
                // Either end has gone, or the way is cut.
            }
        }
    }
}
