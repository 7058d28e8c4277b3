using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Tests;

/// <summary>
/// A test PKI: root CA, intermediate CA and leaf certificates. Their issuer and revocation URLs point to a local port that must never be
/// contacted.
/// </summary>
internal sealed class IssuedChain : IDisposable
{
    public const string ForServers = "1.3.6.1.5.5.7.3.1",
        ForClients = "1.3.6.1.5.5.7.3.2";

    private readonly TcpListener _issuers = new(IPAddress.Loopback, 0);
    private readonly DateTimeOffset _now;

    public IssuedChain(DateTimeOffset? now = null)
    {
        _now = now ?? DateTimeOffset.UtcNow;
        _issuers.Start();
        Root = Issue("Root", null, AsAuthority);
        Middle = Issue("Middle", Root, AsAuthority);
    }

    /// <summary>The root CA, with its private key like every certificate here.</summary>
    public X509Certificate2 Root { get; }

    /// <summary>The intermediate CA.</summary>
    public X509Certificate2 Middle { get; }

    /// <summary>Whether an issuer or revocation URL was contacted.</summary>
    public bool WasAsked => _issuers.Pending();

    /// <summary>A certificate without its private key.</summary>
    public static X509Certificate2 Bare(X509Certificate2 certificate) => X509CertificateLoader.LoadCertificate(certificate.RawData);

    /// <summary>Certificates in PEM, one after the other.</summary>
    public static string Pem(params X509Certificate2[] certificates) =>
        string.Concat(certificates.Select(one => one.ExportCertificatePem() + "\n"));

    /// <summary>Issues a server certificate, for 127.0.0.1 and localhost by default.</summary>
    /// <param name="issuer">The intermediate CA by default.</param>
    /// <param name="fromDays">Start of validity, in days from now.</param>
    /// <param name="days">Validity in days.</param>
    /// <param name="hosts">DNS names.</param>
    public X509Certificate2 Server(X509Certificate2? issuer = null, int fromDays = -1, int days = 10, params string[] hosts) =>
        Issue(
            "server",
            issuer ?? Middle,
            request =>
            {
                var names = new SubjectAlternativeNameBuilder();
                Array.ForEach(hosts.Length > 0 ? hosts : ["localhost"], names.AddDnsName);
                if (hosts.Length == 0)
                {
                    names.AddIpAddress(IPAddress.Loopback);
                }

                request.CertificateExtensions.Add(names.Build());
                request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ForServers)], false));
            },
            fromDays,
            days
        );

    /// <summary>Issues a node certificate with a new private key.</summary>
    public X509Certificate2 Node(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var bare = NodeOf(name, key);
        return bare.CopyWithPrivateKey(key);
    }

    /// <summary>Issues a node certificate for a public key, without the private key.</summary>
    public X509Certificate2 NodeOf(string name, ECDsa key) =>
        Sign(
            name,
            key,
            Middle,
            request =>
            {
                var names = new SubjectAlternativeNameBuilder();
                names.AddUri(new Uri($"urn:demofl:node:{name}"));
                request.CertificateExtensions.Add(names.Build());
                request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ForClients)], false));
            },
            fromDays: -1,
            days: 10
        );

    /// <summary>Issues a custom certificate.</summary>
    public X509Certificate2 Issue(string name, X509Certificate2? issuer, Action<CertificateRequest> with, int fromDays = -1, int days = 10)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (issuer is null)
        {
            return Request(name, key, with).CreateSelfSigned(_now.AddDays(-100), _now.AddDays(100));
        }

        using var bare = Sign(name, key, issuer, with, fromDays, days);
        return bare.CopyWithPrivateKey(key);
    }

    public static void AsAuthority(CertificateRequest request)
    {
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
    }

    public void Dispose()
    {
        _issuers.Dispose();
        Root.Dispose();
        Middle.Dispose();
    }

    private static CertificateRequest Request(string name, ECDsa key, Action<CertificateRequest> with)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        with(request);
        return request;
    }

    private X509Certificate2 Sign(string name, ECDsa key, X509Certificate2 issuer, Action<CertificateRequest> with, int fromDays, int days)
    {
        var request = Request(name, key, with);
        string address = $"http://{_issuers.LocalEndpoint}";
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(issuer, true, false));
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([$"{address}/state"], [$"{address}/issuer"]));
        using var issuerKey = issuer.GetECDsaPrivateKey()!;
        var from = _now.AddDays(fromDays);
        return request.Create(
            issuer.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuerKey),
            from,
            from.AddDays(days),
            RandomNumberGenerator.GetBytes(8)
        );
    }
}
