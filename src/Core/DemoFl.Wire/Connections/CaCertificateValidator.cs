using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Node.Connections;

namespace DemoFl.Wire.Connections;

/// <summary>Validates a server certificate against the configured CAs, or else the system trust store.</summary>
internal sealed class CaCertificateValidator(Uri server, ServerTrust trust) : IServerCertificateValidator
{
    private volatile string[] _issuers = [];
    private volatile CertificateExpiry? _serverExpiry;

    /// <summary>The expiry of the server's last certificate; null unless it was accepted.</summary>
    public CertificateExpiry? ServerExpiry => _serverExpiry;

    /// <summary>The expiry of the configured CA that the server depends on; null for the system trust store.</summary>
    public DateTimeOffset? AuthorityEnd => trust.AuthorityEnd(_issuers);

    public TrustDecision.Refused? ComplaintAbout(X509Certificate2 certificate, IEnumerable<X509Certificate2> shown)
    {
        if (trust.Judge(certificate, shown, server.IdnHost, DateTimeOffset.UtcNow) is TrustDecision.Refused refused)
        {
            _serverExpiry = null;
            return refused;
        }

        _issuers = [certificate.Issuer, .. shown.Select(one => one.Issuer)];
        _serverExpiry = CertificateExpiry.OfServer(server.Authority, certificate.NotAfter);
        return null;
    }
}
