using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace DemoFl.Identity.Tests;

/// <summary>A TLS handshake between two ends of a loopback connection.</summary>
internal static class LoopbackTls
{
    private static readonly TimeSpan Deadline = Timeouts.Hang;

    /// <summary>Ends when both ends have taken each other, or as the first refusal does.</summary>
    public static async Task ShakeHandsAsync(SslServerAuthenticationOptions server, SslClientAuthenticationOptions client)
    {
        using var deadline = new CancellationTokenSource(Deadline);
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        using var outgoing = new TcpClient();
        await outgoing.ConnectAsync((IPEndPoint)listener.LocalEndpoint, deadline.Token);
        using TcpClient incoming = await listener.AcceptTcpClientAsync(deadline.Token);
        await using var serverSide = new SslStream(incoming.GetStream());
        await using var clientSide = new SslStream(outgoing.GetStream());

        // With TLS 1.3 a client is done before the server has judged it; the first refusal, on either side, is what counts.
        Task accepting = serverSide.AuthenticateAsServerAsync(server, deadline.Token);
        Task connecting = clientSide.AuthenticateAsClientAsync(client, deadline.Token);
        await await Task.WhenAny(accepting, connecting);
        await Task.WhenAll(accepting, connecting);
    }
}
