using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Storage;

namespace DemoFl.Identity;

/// <summary>
/// The identity of a node or of a server: an ECDSA P-256 key. Its id is the SHA-256 of the encoded public key. On disk it is a
/// PKCS#8 PEM file that only its owner may read. Thread-safe, except that nobody may use a key that is being disposed.
/// </summary>
internal sealed class IdentityKey : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ECDsa _key;
    private readonly byte[] _publicKey;
    private readonly byte[] _id;

    private IdentityKey(ECDsa key)
    {
        _key = key;
        _publicKey = key.ExportSubjectPublicKeyInfo();
        _id = IdentityPublicKey.IdOf(_publicKey);
    }

    /// <summary>The encoded public key, 91 bytes (<see cref="IdentityPublicKey"/>).</summary>
    public ReadOnlyMemory<byte> PublicKey => _publicKey;

    /// <summary>The SHA-256 of <see cref="PublicKey"/>, 32 bytes.</summary>
    public ReadOnlyMemory<byte> Id => _id;

    /// <summary>Makes a new random identity, in memory only.</summary>
    public static IdentityKey Create() => new(ECDsa.Create(ECCurve.NamedCurves.nistP256));

    /// <summary>Loads the key file, or makes a new identity and saves it when there is none. Processes that race get one key.</summary>
    /// <exception cref="IdentityFileException">As for <see cref="Load"/> and <see cref="Save"/>.</exception>
    public static IdentityKey LoadOrCreate(string path)
    {
        if (File.Exists(path))
        {
            IdentityFile.RestrictAfterGroupChange(path);
            return Load(path);
        }

        IdentityKey created = Create();
        try
        {
            if (created.TrySave(path))
            {
                return created;
            }
        }
        catch
        {
            created.Dispose();
            throw;
        }

        created.Dispose();
        return Load(path);
    }

    /// <summary>Loads an identity from its key file.</summary>
    /// <exception cref="IdentityFileException">
    /// The file is missing, readable by others (Unix), or holds no unencrypted P-256 private key; the message says what to do.
    /// </exception>
    public static IdentityKey Load(string path)
    {
        ECDsa key = PemFiles.LoadPrivateKey(path);
        try
        {
            return new IdentityKey(key);
        }
        catch (ArgumentException)
        {
            key.Dispose();
            throw new IdentityFileException(path, "holds a key on another curve than P-256. Use a key that DemoFl created.");
        }
    }

    /// <summary>Saves the identity to a new file with mode 0600. Never replaces a file: a lost identity cannot be made again.</summary>
    /// <exception cref="IdentityFileException">The file exists, or cannot be written.</exception>
    public void Save(string path)
    {
        if (!TrySave(path))
        {
            throw new IdentityFileException(path, "exists already and is not overwritten. Move it away first.");
        }
    }

    /// <summary>Signs a statement for a purpose.</summary>
    /// <param name="domain">
    /// The purpose, such as "offer": 1 to 64 characters out of a-z, A-Z, 0-9, '-', '.', '_', '/'. A signature holds for no other.
    /// </param>
    /// <param name="statement">The canonical bytes of the statement, of any length.</param>
    /// <returns>64 bytes, r || s (IEEE P1363). Two signatures of one statement differ.</returns>
    /// <exception cref="ArgumentException">The domain is malformed.</exception>
    public byte[] Sign(string domain, ReadOnlySpan<byte> statement)
    {
        if (!SignedStatement.IsDomain(domain))
        {
            throw new ArgumentException(SignedStatement.DomainRule, nameof(domain));
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SignedStatement.Hash(domain, statement, hash);
        lock (_gate)
        {
            return _key.SignHash(hash);
        }
    }

    /// <summary>Derives a secret from the private key with HKDF-SHA-256 (RFC 5869). Equal arguments give the same secret.</summary>
    /// <param name="domain">The purpose, as for <see cref="Sign"/>.</param>
    /// <param name="context">Separates the secrets of one purpose.</param>
    /// <param name="secret">Receives the secret, which the caller clears.</param>
    /// <exception cref="ArgumentException">The domain is malformed.</exception>
    public void DeriveSecret(string domain, ReadOnlySpan<byte> context, Span<byte> secret)
    {
        if (!SignedStatement.IsDomain(domain))
        {
            throw new ArgumentException(SignedStatement.DomainRule, nameof(domain));
        }

        Span<byte> info = stackalloc byte[SHA256.HashSizeInBytes];
        SignedStatement.Hash(domain, context, info);
        lock (_gate)
        {
            byte[] scalar = _key.ExportParameters(includePrivateParameters: true).D!;
            try
            {
                HKDF.DeriveKey(HashAlgorithmName.SHA256, scalar, secret, _id, info);
            }
            finally
            {
                CryptographicOperations.ZeroMemory(scalar);
            }
        }
    }

    /// <summary>Joins a certificate for this key with the private key, as a TLS client certificate. The caller disposes it.</summary>
    /// <exception cref="ArgumentException">The certificate is for another key.</exception>
    public X509Certificate2 Bind(X509Certificate2 certificate)
    {
        lock (_gate)
        {
            return certificate.CopyWithPrivateKey(_key);
        }
    }

    /// <summary>
    /// Makes a TLS certificate for peers who know this key (<see cref="PinnedKeys"/>): signed by itself, with the private key, for client and
    /// server. The caller disposes it.
    /// </summary>
    /// <remarks>
    /// It never expires, for the key is judged and not the date: who no longer belongs is taken off the peers' lists. Show it in TLS 1.3 alone,
    /// whose signatures begin with words of their own; in TLS 1.2 the client chooses how they begin, and that could be as a statement does.
    /// </remarks>
    /// <param name="name">The subject, a <see cref="NodeName"/>; nobody judges by it.</param>
    /// <param name="now">The time of issue. The certificate is valid from five minutes before.</param>
    /// <exception cref="ArgumentException">The name breaks the rule.</exception>
    public X509Certificate2 CertifySelf(string name, DateTimeOffset now)
    {
        if (!NodeName.IsValid(name))
        {
            throw new ArgumentException($"A node's name has {NodeName.Rule}.", nameof(name)).DueToInput();
        }

        lock (_gate)
        {
            return SelfSignedCertificate.Create(_key, name, now);
        }
    }

    /// <summary>Erases the private key from memory.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _key.Dispose();
        }
    }

    /// <summary>The first hex digits of the id; nothing secret.</summary>
    public override string ToString() => ShortId.Of("IdentityKey", _id);

    private bool TrySave(string path)
    {
        lock (_gate)
        {
            return PemFiles.TrySaveNewPrivateKey(path, _key);
        }
    }
}
