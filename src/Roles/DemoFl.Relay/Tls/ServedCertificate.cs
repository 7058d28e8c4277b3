using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Relay.Tls;

/// <summary>A certificate as new connections are shown it, prepared once for all of them.</summary>
internal sealed class ServedCertificate(OwnCertificate own)
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    public OwnCertificate Own => own;

    public SslStreamCertificateContext Context => own.Context;

    /// <summary>What the proof of a node on such a connection binds itself to: the certificate's SHA-256 (RFC 5929, tls-server-end-point).</summary>
    public Hash256 Binding { get; } = new(own.Certificate.GetCertHash(HashAlgorithmName.SHA256));

    public DateTimeOffset NotAfter { get; } = own.Certificate.NotAfter;

    /// <summary>Why no client would accept it, continuing "The certificate ...", or null.</summary>
    public static string? Complaint(X509Certificate2 certificate, DateTimeOffset now) =>
        !IsForServers(certificate) ? "is not a server's: its extended key usage leaves out server authentication."
        : now > certificate.NotAfter ? $"expired at {certificate.NotAfter.ToUniversalTime():u}."
        : now < certificate.NotBefore ? $"is not valid before {certificate.NotBefore.ToUniversalTime():u}."
        : null;

    /// <summary>Whether it may be a server's; one that names no purpose is for all.</summary>
    public static bool IsForServers(X509Certificate2 certificate) => certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
        .All(usage => usage.EnhancedKeyUsages.Cast<Oid>().Any(purpose => purpose.Value == ServerAuthentication));
}
