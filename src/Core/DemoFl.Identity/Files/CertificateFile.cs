using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace DemoFl.Identity;

/// <summary>Reads certificate files in the common formats: PEM with any surrounding text, or a single DER certificate.</summary>
internal static class CertificateFile
{
    /// <summary>The maximum file size in bytes; enough for a system CA bundle.</summary>
    public const int MaxSize = 1024 * 1024;

    private const string Label = "CERTIFICATE";

    /// <summary>Loads all certificates in file order. There is at least one.</summary>
    public static X509Certificate2[] Load(string path)
    {
        byte[] content = IdentityFile.Read(path, MaxSize);
        string text = Text(content);
        var found = new List<X509Certificate2>();
        try
        {
            ReadOnlySpan<char> rest = text;
            while (PemEncoding.TryFind(rest, out PemFields fields))
            {
                if (rest[fields.Label].SequenceEqual(Label))
                {
                    found.Add(Decoded(X509CertificateLoader.LoadCertificate(Convert.FromBase64String(rest[fields.Base64Data].ToString()))));
                }

                rest = rest[fields.Location.End..];
            }

            return found.Count > 0 ? [.. found] : [Decoded(Binary(path, content))];
        }
        catch (CryptographicException cause)
        {
            found.ForEach(one => one.Dispose());
            throw new IdentityFileException(path, "holds a damaged certificate. Issue it again.", cause);
        }
    }

    /// <summary>Decodes text, accepting the byte order marks and UTF-16 that Windows editors write.</summary>
    private static string Text(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content), Encoding.Latin1, detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }

    private static X509Certificate2 Binary(string path, byte[] content) =>
        KindOf(content) switch
        {
            X509ContentType.Cert => X509CertificateLoader.LoadCertificate(content),
            X509ContentType.Pfx => throw new IdentityFileException(
                path,
                $"is in PKCS#12 (PFX). Turn it into PEM by `openssl pkcs12 -in '{path}' -nodes -out tls.pem`, and use that for the certificate and its key."
            ),
            X509ContentType.Pkcs7 => throw new IdentityFileException(
                path,
                $"is in PKCS#7. Turn it into PEM by `openssl pkcs7 -in '{path}' -print_certs -out tls.crt`, with `-inform DER` if it is binary."
            ),
            _ => throw new IdentityFileException(path, "does not begin with a PEM certificate. Is it the right file?"),
        };

    private static X509ContentType KindOf(byte[] content)
    {
        try
        {
            return content.Length == 0 ? X509ContentType.Unknown : X509Certificate2.GetCertContentType(content);
        }
        catch (CryptographicException)
        {
            return X509ContentType.Unknown;
        }
    }

    /// <summary>Forces the platform's lazy decoding, so that corruption is detected at load time.</summary>
    private static X509Certificate2 Decoded(X509Certificate2 certificate)
    {
        try
        {
            _ = (certificate.NotBefore, certificate.NotAfter, certificate.PublicKey.ExportSubjectPublicKeyInfo());
            _ = (
                certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false),
                certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: true)
            );
            foreach (X509Extension extension in certificate.Extensions)
            {
                _ = extension switch
                {
                    X509EnhancedKeyUsageExtension usage => usage.EnhancedKeyUsages.Count,
                    X509BasicConstraintsExtension basic => basic.CertificateAuthority ? 1 : 0,
                    X509KeyUsageExtension usage => (int)usage.KeyUsages,
                    _ => 0,
                };
            }

            return certificate;
        }
        catch
        {
            certificate.Dispose();
            throw;
        }
    }
}
