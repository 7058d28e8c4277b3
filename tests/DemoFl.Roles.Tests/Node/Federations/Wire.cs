using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Node.Tests.Federations;

/// <summary>
/// A wire between nodes and a server that a test can cut. With a certificate of its own it is a man in the middle, who reads TLS from both sides.
/// </summary>
internal sealed class Wire(Uri server, X509Certificate2? certificate = null) : LocalWire(server)
{
    protected override async Task<(Stream Near, Stream Far)> OpenAsync(Stream near, Func<Task<Stream>> connect)
    {
        var far = await connect();
        if (certificate is null)
        {
            return (near, far);
        }

        var toNode = new SslStream(near);
        await toNode.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions { ServerCertificate = certificate, ApplicationProtocols = [SslApplicationProtocol.Http2] }, Stopping);
        var toServer = new SslStream(far, false, (_, shown, _, _) => shown is not null);
        await toServer.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "localhost", ApplicationProtocols = [SslApplicationProtocol.Http2] }, Stopping);
        return (toNode, toServer);
    }
}
