using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;

namespace DemoFl.Node.Connections;

/// <summary>A server that is known by its identity key, whatever its certificate says besides.</summary>
internal sealed class PinnedServer(Uri server, ReadOnlyMemory<byte> key) : IServerCertificateValidator
{
    private readonly PinnedKeys _keys = new([key]);

    public TrustDecision.Refused? ComplaintAbout(X509Certificate2 certificate, IEnumerable<X509Certificate2> shown) => _keys.TryFind(certificate, out _)
        ? null
        : new TrustDecision.Refused($"The server at {server.Authority} presents a different key from the one listed for it.");
}
