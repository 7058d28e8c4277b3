using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>Windows' TLS (Schannel) signs in another process, so it cannot use a key that exists only in this one's memory.</summary>
internal static class TlsKeyStorage
{
    /// <summary>The certificate itself, or a copy that the caller disposes.</summary>
    public static X509Certificate2 Usable(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

        using var key = (AsymmetricAlgorithm?)certificate.GetECDsaPrivateKey() ?? certificate.GetRSAPrivateKey();
        return key is ECDsaCng { Key.IsEphemeral: true } or RSACng { Key.IsEphemeral: true } ? Reimport(certificate) : certificate;
    }

    /// <summary>A copy through PKCS #12. Windows keeps its key in the user's key store until the copy is disposed.</summary>
    internal static X509Certificate2 Reimport(X509Certificate2 certificate)
    {
        byte[] exported = certificate.Export(X509ContentType.Pkcs12);
        try
        {
            return X509CertificateLoader.LoadPkcs12(exported, password: null);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(exported);
        }
    }
}
