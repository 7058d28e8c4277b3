using DemoFl.Identity;

namespace DemoFl.Relay.Tls;

/// <summary>Paths of a TLS certificate and its private key, both PEM.</summary>
/// <param name="Certificate">The certificate file, including any intermediate CA certificates.</param>
/// <param name="Key">The private key file, which may be the same file.</param>
internal sealed record CertificateFiles(string Certificate, string Key)
{
    /// <summary>Loads both, with the intermediate CA certificates in the file. The caller disposes the result.</summary>
    /// <exception cref="IdentityFileException">One is missing or damaged, or they do not belong together.</exception>
    public OwnCertificate LoadChain() => PemFiles.LoadOwnCertificate(Certificate, Key);

    /// <summary>A fingerprint of the certificate file's content, cheap enough to poll every few seconds.</summary>
    /// <exception cref="IdentityFileException">It is missing.</exception>
    internal string Fingerprint() => PemFiles.Fingerprint(Certificate);
}
