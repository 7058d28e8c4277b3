using System.Net.Sockets;

namespace DemoFl.JobCode;

/// <summary>
/// Joins each connection to a Unix socket with a new one to a data service. It reads none of the bytes, so the code can choose no other
/// address, and TLS runs from the code to the service. Disposal ends all connections. Thread-safe.
/// </summary>
internal sealed class ServiceRelay : IDisposable
{
    /// <summary>Each takes two of the node's file descriptors.</summary>
    public const int MaxConnections = 64;

    private const string Unreachable = "its data service cannot be reached; its owner has the cause";
    private const string Remedy = "start the service, or correct host and port in its file and restart the node";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>Each closed connection holds one of the machine's ports for a minute, so code must not open them without a pause.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private readonly DataService _service;
    private readonly CancellationTokenSource _stop = new();
    private int _connections;

    /// <param name="service">The only address that it connects to.</param>
    /// <param name="path">The socket's path, in a private folder.</param>
    public ServiceRelay(DataService service, string path)
    {
        _service = service;
        _ = AcceptAsync(Listen(path), _stop.Token);
    }

    public static Socket Listen(string path)
    {
        var address = new UnixDomainSocketEndPoint(path);
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(address);
        listener.Listen();
        return listener;
    }

    /// <exception cref="CodeException">The address does not answer.</exception>
    public static async Task<Socket> ConnectAsync(DataService service, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Patience);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(service.Host, service.Port, limit.Token);
            socket.NoDelay = true;
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            return socket;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            cancellation.ThrowIfCancellationRequested();
            string cause = e is SocketException ? e.Message : $"no reply in {Patience.TotalSeconds} s";
            throw new CodeException(Unreachable, $"the data service {service.Address} does not answer ({cause})");
        }
    }

    /// <summary>
    /// Tries the address, because a driver's error does not show whether the service or the code is at fault. Returns the cause with
    /// the owner's remedy; null if the service answers, or if there is none.
    /// </summary>
    public static async Task<CodeException?> FindOutageAsync(DataService? service, CancellationToken cancellation)
    {
        try
        {
            using var connection = service is null ? null : await ConnectAsync(service, cancellation);
            return null;
        }
        catch (CodeException outage)
        {
            return new CodeException(Unreachable, $"{outage.Message}; {Remedy}") { IsOutage = true };
        }
    }

    /// <summary>A source without a timer needs no disposal, and so this can be repeated.</summary>
    public void Dispose() => _stop.Cancel();

    private static bool IsEnd(Exception e) => e is IOException or SocketException or OperationCanceledException;

    /// <summary>Passes the end of one direction on, while the other goes on. A failure ends both.</summary>
    private static async Task CopyAsync(Socket source, Socket target, CancellationTokenSource both)
    {
        var buffer = new byte[64 * 1024];
        try
        {
            await using var output = new NetworkStream(target);
            while (await source.ReceiveAsync(buffer, both.Token) is > 0 and var count)
            {
                await output.WriteAsync(buffer.AsMemory(0, count), both.Token);
            }

            target.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (IsEnd(e))
        {
            await both.CancelAsync();
        }
    }

    private async Task AcceptAsync(Socket listener, CancellationToken stop)
    {
        using (listener)
        {
            try
            {
                while (true)
                {
                    _ = ServeAsync(await listener.AcceptAsync(stop), stop);
                    await Task.Delay(Pace, stop);
                }
            }
            catch (OperationCanceledException)
            {
                // The code has ended.
            }
            catch (SocketException e)
            {
                Warn($"the job's code can open no further connection to {_service.Address} ({e.Message})");
            }
        }
    }

    private async Task ServeAsync(Socket code, CancellationToken stop)
    {
        try
        {
            if (Interlocked.Increment(ref _connections) > MaxConnections)
            {
                Warn($"the job's code is refused more than {MaxConnections} open connections to {_service.Address}");
                return;
            }

            using var service = await ConnectAsync(_service, stop);
            using var both = CancellationTokenSource.CreateLinkedTokenSource(stop);
            await Task.WhenAll(CopyAsync(code, service, both), CopyAsync(service, code, both));
        }
        catch (CodeException failure)
        {
            // The code's driver sees only a connection that closes.
            Warn($"{failure.Message}; {Remedy}");
        }
        catch (OperationCanceledException)
        {
            // The code has ended.
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
            code.Dispose();
        }
    }

    private static void Warn(string text) => DiagnosticSink.Report(NodeCodes.CodeFailed.Of(text, text));
}
