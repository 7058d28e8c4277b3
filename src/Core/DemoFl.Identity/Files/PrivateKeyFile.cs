using System.Security.Cryptography;
using System.Text;

namespace DemoFl.Identity;

/// <summary>Reads a private key from a PEM file that may also hold certificates. All read buffers are cleared.</summary>
internal static class PrivateKeyFile
{
    /// <summary>The UTF-8 byte order mark, read as Latin-1.</summary>
    private const string ByteOrderMark = "\u00EF\u00BB\u00BF";

    /// <summary>Loads an unencrypted key, elliptic curve or RSA. The caller disposes it.</summary>
    public static AsymmetricAlgorithm Load(string path)
    {
        byte[] content = IdentityFile.Read(path, PemFiles.MaxFileSize, secret: true);
        char[] text = new char[content.Length];
        byte[] der = new byte[content.Length];
        try
        {
            Encoding.Latin1.GetChars(content, text);
            ReadOnlySpan<char> rest = text.AsSpan().StartsWith(ByteOrderMark) ? text.AsSpan(ByteOrderMark.Length) : text;
            while (PemEncoding.TryFind(rest, out PemFields found))
            {
                Convert.TryFromBase64Chars(rest[found.Base64Data], der, out int size);
                if (Import(rest[found.Label], der.AsSpan(0, size)) is { } key)
                {
                    return key;
                }

                rest = rest[found.Location.End..];
            }

            throw text.AsSpan().Contains("ENCRYPTED", StringComparison.Ordinal)
                ? new IdentityFileException(
                    path,
                    $"holds a private key under a password. Take it off by `openssl pkey -in '{path}' -out tls.key`."
                )
                : new IdentityFileException(
                    path,
                    "does not begin with an unencrypted PEM 'PRIVATE KEY' (PKCS#8). Name the right file, or restore it from your copy."
                );
        }
        catch (Exception cause) when (cause is CryptographicException or PlatformNotSupportedException)
        {
            // PlatformNotSupportedException means an unknown curve. Omit the cause: parser errors about a private key must not reach logs.
            throw new IdentityFileException(
                path,
                "holds a damaged private key, or one that is neither for elliptic curves nor RSA. Restore it from your copy."
            );
        }
        finally
        {
            CryptographicOperations.ZeroMemory(content);
            CryptographicOperations.ZeroMemory(der);
            Array.Clear(text);
        }
    }

    /// <summary>Imports a PEM block; null if it is not a private key.</summary>
    private static AsymmetricAlgorithm? Import(ReadOnlySpan<char> label, ReadOnlySpan<byte> der) =>
        label switch
        {
            "PRIVATE KEY" => ImportPkcs8(der),
            "EC PRIVATE KEY" => Imported(ECDsa.Create(), der, static (key, bytes) => key.ImportECPrivateKey(bytes, out _)),
            "RSA PRIVATE KEY" => Imported(RSA.Create(), der, static (key, bytes) => key.ImportRSAPrivateKey(bytes, out _)),
            _ => null,
        };

    private static AsymmetricAlgorithm ImportPkcs8(ReadOnlySpan<byte> der)
    {
        try
        {
            return Imported(ECDsa.Create(), der, static (key, bytes) => key.ImportPkcs8PrivateKey(bytes, out _));
        }
        catch (CryptographicException)
        {
            return Imported(RSA.Create(), der, static (key, bytes) => key.ImportPkcs8PrivateKey(bytes, out _));
        }
    }

    private static T Imported<T>(T key, ReadOnlySpan<byte> der, Action<T, ReadOnlySpan<byte>> import)
        where T : AsymmetricAlgorithm
    {
        try
        {
            import(key, der);
            return key;
        }
        catch
        {
            key.Dispose();
            throw;
        }
    }
}
