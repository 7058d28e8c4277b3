using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>A certificate that says no more than its key: TLS asks for one, and the other end looks only at the key.</summary>
internal static class SelfSignedCertificate
{
    /// <summary>The date of certificates that do not expire (RFC 5280, section 4.1.2.5).</summary>
    private static readonly DateTimeOffset Never = new(9999, 12, 31, 23, 59, 59, TimeSpan.Zero);

    /// <summary>The certificate with its private key, which outlives <paramref name="key"/>.</summary>
    public static X509Certificate2 Create(ECDsa key, string name, DateTimeOffset now)
    {
        var request = new CertificateRequest(CertificateProfile.CommonName(name), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            [CertificateProfile.ServerAuthentication, CertificateProfile.ClientAuthentication], false));
        request.CertificateExtensions.Add(CertificateProfile.NodeAlternativeName(name));
        return request.CreateSelfSigned(now - CertificateProfile.ClockSkew, Never);
    }
}
