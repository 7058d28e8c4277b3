using System.Net;
using System.Net.Sockets;
using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Relaying;

/// <summary>What any relay costs at least: a loop that reads from a socket and writes back to it, 64 KiB at a time.</summary>
internal sealed class TcpCopy : IAsyncDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _copying;

    public TcpCopy()
    {
        _listener.Start();
        _copying = AcceptAsync();
    }

    public Uri Address => new($"tcp://{_listener.LocalEndpoint}");

    /// <summary>A connection to one; owned by the caller.</summary>
    public static async Task<NetworkStream> ConnectAsync(Uri address)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(address.Host, address.Port);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Sends pieces and receives them back at the same time.</summary>
    public static async Task ExchangeAsync(NetworkStream connection, int pieces)
    {
        var sending = Task.Run(async () =>
        {
            for (int i = 0; i < pieces; i++) await connection.WriteAsync(Payload.Piece);
        });
        byte[] piece = new byte[Payload.Piece.Length];
        for (int i = 0; i < pieces; i++)
        {
            await connection.ReadExactlyAsync(piece);
            if (!piece.AsSpan().SequenceEqual(Payload.Piece.Span)) throw new InvalidDataException("A piece came damaged.");
        }

        await sending;
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true) connections.Add(CopyAsync(await _listener.AcceptTcpClientAsync()));
        }
        catch (SocketException)
        {
            // The listener was closed.
        }

        await Task.WhenAll(connections);
    }

    private static async Task CopyAsync(TcpClient client)
    {
        using (client)
        {
            client.NoDelay = true;
            var stream = client.GetStream();
            await stream.CopyToAsync(stream, BufferBytes);
        }
    }
}
