using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>
/// The local TLS credentials: a certificate with its private key and intermediate CA certificates. The chain is built once, offline.
/// Thread-safe except for disposal.
/// </summary>
internal sealed class OwnCertificate : IDisposable
{
    private readonly X509Certificate2 _given;

    /// <param name="certificate">The certificate with its private key. This instance takes ownership.</param>
    /// <param name="others">Candidate intermediates in any order, or null. Unneeded ones are ignored.</param>
    public OwnCertificate(X509Certificate2 certificate, X509Certificate2Collection? others = null)
    {
        _given = certificate;
        Certificate = TlsKeyStorage.Usable(certificate);

        // Offline, because otherwise this blocks on downloading issuers from the certificate's AIA URLs.
        Context = SslStreamCertificateContext.Create(Certificate, others, offline: true);
    }

    /// <summary>The certificate.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>The context for TLS handshakes.</summary>
    public SslStreamCertificateContext Context { get; }

    /// <summary>The chain without its root, as concatenated DER. A node presents it to authenticate under a federation CA.</summary>
    public byte[] Encoded =>
        [
            .. Certificate.RawData,
            .. Context.IntermediateCertificates.Where(one => !CertificateProfile.IsRoot(one)).SelectMany(one => one.RawData),
        ];

    /// <summary>Encodes the chain of the certificate that matches the key, or just the first certificate if none does.</summary>
    public static byte[] Encode(IdentityKey key, X509Certificate2Collection all)
    {
        if (
            all.FirstOrDefault(one => one.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.PublicKey.Span))
            is not { } certificate
        )
        {
            return all[0].RawData;
        }

        using var own = new OwnCertificate(key.Bind(certificate), all);
        return own.Encoded;
    }

    /// <summary>Whether both present the same chain.</summary>
    public bool IsSameAs(OwnCertificate other) => Encoded.AsSpan().SequenceEqual(other.Encoded);

    /// <inheritdoc/>
    public void Dispose()
    {
        Certificate.Dispose();
        _given.Dispose();
    }
}
