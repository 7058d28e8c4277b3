using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>
/// Validates a server's TLS certificate: validity period, host name, and a chain to a trusted CA through the presented intermediates. Each
/// error names the fix and who must apply it. Never uses the network. Thread-safe.
/// </summary>
internal sealed class ServerTrust
{
    private const int HostsNamed = 3;

    private readonly Func<TrustedAuthorities> _current;

    /// <param name="authorities">The CA certificates of <c>--tls-ca</c>, or null for the system store.</param>
    /// <exception cref="ArgumentException">None of the certificates is a CA certificate.</exception>
    public ServerTrust(X509Certificate2Collection? authorities)
        : this(new TrustedAuthorities(authorities)) { }

    private ServerTrust(TrustedAuthorities authorities) => _current = () => authorities;

    private ServerTrust(Func<TrustedAuthorities> current) => _current = current;

    private TrustedAuthorities Authorities => _current();

    /// <inheritdoc cref="FederationTrust.Follow"/>
    public static ServerTrust Follow(string path, Action<string> complain) => new(TrustedAuthorities.Follow(path, complain));

    /// <summary>The last expiry among the CAs with these subjects, or among all if none has one. Null for the system store.</summary>
    public DateTimeOffset? AuthorityEnd(IReadOnlyCollection<string> issuers) => Authorities.EndOf(issuers);

    /// <summary>Validates the certificates that a server presented.</summary>
    /// <param name="certificate">The leaf certificate.</param>
    /// <param name="shown">The accompanying certificates, in any order.</param>
    /// <param name="host">The DNS name or IP address that the client called.</param>
    /// <param name="now">The time at which the certificates must be valid.</param>
    public TrustDecision Judge(X509Certificate2 certificate, IEnumerable<X509Certificate2> shown, string host, DateTimeOffset now)
    {
        try
        {
            return ComplaintAbout(certificate, shown, host, now) is { } complaint
                ? new TrustDecision.Refused(complaint.Text) { Passes = complaint.Passes }
                : new TrustDecision.Trusted("certified by a trusted CA");
        }
        catch (CryptographicException)
        {
            // The platform decodes certificates lazily, so corruption surfaces late.
            return new TrustDecision.Refused(
                $"The certificate of the server '{host}' is malformed. Its operator must have a new one issued."
            );
        }
    }

    private Complaint? ComplaintAbout(X509Certificate2 certificate, IEnumerable<X509Certificate2> shown, string host, DateTimeOffset now)
    {
        string subject = $"The certificate of the server '{host}'";
        if (!CertificateProfile.IsFor(certificate, CertificateProfile.ServerAuthentication))
        {
            return $"{subject} is not a server's: its extended key usage leaves out server authentication. "
                + "Its operator must have one issued that is.";
        }

        if (now > certificate.NotAfter)
        {
            return new Complaint(
                $"{subject} expired at {certificate.NotAfter.ToUniversalTime():u}. Its operator must have a new one issued.",
                Passes: true
            );
        }

        if (now < certificate.NotBefore)
        {
            return new Complaint(
                $"{subject} is not valid before {certificate.NotBefore.ToUniversalTime():u}. Check the clocks.",
                Passes: true
            );
        }

        if (!certificate.MatchesHostname(host))
        {
            return $"{subject} is for another host: {HostsOf(certificate)}. Name the server by --server as its certificate does, "
                + $"or its operator must have one issued for '{host}'.";
        }

        return Describe(subject, Authorities.PathFrom(certificate, shown, CertificateProfile.ServerAuthentication, now).Fault);
    }

    private Complaint? Describe(string subject, ChainFault? fault) =>
        fault switch
        {
            null => null,
            ChainFault.OutOfTime old => new Complaint(
                $"{subject} was issued by the CA '{old.Authority}', whose own certificate is valid from {old.NotBefore.ToUniversalTime():u} to "
                    + $"{old.NotAfter.ToUniversalTime():u}. The server's operator must replace it in the file of --tls-cert, and you where --tls-ca names it.",
                Passes: true
            ),
            ChainFault.UnknownAuthority unknown => $"{subject} was issued by the CA '{unknown.Name}', which {Known}. "
                + "If you trust that CA, pass its certificate with --tls-ca; the server's operator has it.",
            ChainFault.MissingIssuer missing => $"{subject} came without that of its issuer '{missing.Name}', which {Known}. "
                + "The server's operator must append the issuer's certificate to the file of --tls-cert; or name it by --tls-ca if you trust it.",
            ChainFault.Unfit unfit =>
                $"{subject} fails validation against its CA ({unfit.Reason}). Its operator must have a new one issued.",
            _ => throw new ArgumentOutOfRangeException(nameof(fault)),
        };

    private string Known => Authorities.Name is { } name ? $"is not '{name}' of --tls-ca" : "this machine does not know";

    private static string HostsOf(X509Certificate2 certificate)
    {
        List<string> hosts = [];
        foreach (var names in certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>())
        {
            var dnsNames = names.EnumerateDnsNames();
            var addresses = names.EnumerateIPAddresses().Select(address => address.ToString());
            hosts.AddRange(dnsNames.Concat(addresses).Select(CertificateProfile.Shown));
        }

        if (hosts.Count == 0)
        {
            return $"'{CertificateProfile.NameOf(certificate)}'";
        }

        string named = string.Join(", ", hosts.Take(HostsNamed));
        return hosts.Count > HostsNamed ? $"{named} and {hosts.Count - HostsNamed} more" : named;
    }
}
