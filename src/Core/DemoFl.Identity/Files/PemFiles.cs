using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace DemoFl.Identity;

/// <summary>
/// Certificates and private keys in PEM files (RFC 7468), in one file or two, as people get them from their authorities. Writes are atomic. Key files get mode 0600 and are refused when
/// others can read them (Unix). Every failure is an <see cref="IdentityFileException"/> that names the file and what to do. Thread-safe.
/// </summary>
internal static class PemFiles
{
    /// <summary>The largest file of a private key that is read, in bytes.</summary>
    public const int MaxFileSize = 64 * 1024;

    private const string PrivateKeyLabel = "PRIVATE KEY";

    /// <summary>Saves a certificate without its private key, for everybody to read, replacing an older one.</summary>
    public static void SaveCertificate(string path, X509Certificate2 certificate) =>
        IdentityFile.Write(
            path, Encoding.ASCII.GetBytes(certificate.ExportCertificatePem() + "\n"), IdentityFile.Everyone, overwrite: true);

    /// <summary>Saves the private key of a certificate to a new file with mode 0600. Never replaces a file.</summary>
    /// <exception cref="ArgumentException">The certificate has no ECDSA private key.</exception>
    public static void SavePrivateKey(string path, X509Certificate2 certificate)
    {
        using ECDsa key = certificate.GetECDsaPrivateKey()
            ?? throw new ArgumentException("The certificate has no ECDSA private key.", nameof(certificate));
        if (!TrySaveNewPrivateKey(path, key))
        {
            throw new IdentityFileException(path, "exists already and is not overwritten. Move it away first.");
        }
    }

    /// <summary>Loads the first certificate of a file, without a private key. The caller disposes it.</summary>
    public static X509Certificate2 LoadCertificate(string path) => CertificateFile.Load(path)[0];

    /// <summary>Loads every certificate of a file, one or more, in the file's order and without private keys.</summary>
    public static X509Certificate2Collection LoadCertificates(string path) => [.. CertificateFile.Load(path)];

    /// <summary>The SHA-256 of a file of certificates, in hex, without a look at what it says.</summary>
    public static string Fingerprint(string path) => Convert.ToHexString(SHA256.HashData(IdentityFile.Read(path, CertificateFile.MaxSize)));

    /// <summary>Loads an authority's certificate and its private key from their two files. The caller disposes the result.</summary>
    public static X509Certificate2 LoadCertificateWithKey(string certificatePath, string keyPath)
    {
        using X509Certificate2 certificate = LoadCertificate(certificatePath);
        using ECDsa key = LoadPrivateKey(keyPath);
        return Join(certificate, key) ?? throw Stranger(certificatePath, keyPath);
    }

    /// <summary>
    /// Loads what one end of a TLS connection shows: a certificate, its private key (elliptic curve or RSA), and whatever authorities' certificates lie beside it, in any
    /// order. Both may be in one file. The caller disposes the result.
    /// </summary>
    public static OwnCertificate LoadOwnCertificate(string certificatePath, string keyPath)
    {
        X509Certificate2Collection all = LoadCertificates(certificatePath);
        using AsymmetricAlgorithm key = PrivateKeyFile.Load(keyPath);
        X509Certificate2 own = all.Select(one => Join(one, key)).FirstOrDefault(one => one is not null) ?? throw Stranger(certificatePath, keyPath);
        return new OwnCertificate(own, all);
    }

    /// <summary>Whether a file that is there holds a private key, perhaps besides certificates.</summary>
    public static bool HasPrivateKey(string path) =>
        File.Exists(path) && File.ReadLines(path).Any(line => line.EndsWith("PRIVATE KEY-----", StringComparison.Ordinal));

    /// <summary>Writes a PKCS#8 key with mode 0600 unless the file exists.</summary>
    internal static bool TrySaveNewPrivateKey(string path, ECDsa key)
    {
        byte[] pkcs8 = key.ExportPkcs8PrivateKey();
        char[] pem = PemEncoding.Write(PrivateKeyLabel, pkcs8);
        byte[] content = new byte[pem.Length + 1];
        try
        {
            Encoding.ASCII.GetBytes(pem, content);
            content[^1] = (byte)'\n';
            return IdentityFile.Write(path, content, IdentityFile.OwnerOnly, overwrite: false);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(pkcs8);
            CryptographicOperations.ZeroMemory(content);
            Array.Clear(pem);
        }
    }

    /// <summary>Loads an unencrypted elliptic curve key of any curve.</summary>
    internal static ECDsa LoadPrivateKey(string path)
    {
        AsymmetricAlgorithm key = PrivateKeyFile.Load(path);
        if (key is ECDsa elliptic)
        {
            return elliptic;
        }

        key.Dispose();
        throw new IdentityFileException(path, "holds a damaged private key, or one that is not for elliptic curves.");
    }

    /// <summary>Null where the key is another certificate's.</summary>
    private static X509Certificate2? Join(X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        try
        {
            return key is RSA rsa ? certificate.CopyWithPrivateKey(rsa) : certificate.CopyWithPrivateKey((ECDsa)key);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static IdentityFileException Stranger(string certificatePath, string keyPath) =>
        new(keyPath, $"is not the key of the certificate in '{certificatePath}'.");
}
