using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>A node's certificate, stored next to its key and reloaded when it is renewed. Thread-safe.</summary>
/// <param name="path">The file, NAME.crt; it may be missing.</param>
/// <param name="key">The node's key; owned by the caller.</param>
/// <param name="complain">Receives the error of a failed reload. The previous certificate stays in use.</param>
/// <exception cref="IdentityFileException">The file exists but holds no certificate.</exception>
internal sealed class NodeCertificate(string path, IdentityKey key, Action<string> complain)
{
    private readonly FollowedFile<ReadOnlyMemory<byte>> _file = new(
        path,
        given => Read(given, key),
        complain,
        given => File.Exists(given) ? Read(given, key) : default
    );

    /// <summary>The certificate and its intermediates in DER, as presented to peers; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Current => _file.Current;

    private static ReadOnlyMemory<byte> Read(string path, IdentityKey key)
    {
        X509Certificate2Collection all = PemFiles.LoadCertificates(path);
        try
        {
            return OwnCertificate.Encode(key, all);
        }
        finally
        {
            foreach (X509Certificate2 one in all)
            {
                one.Dispose();
            }
        }
    }
}
