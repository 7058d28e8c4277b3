using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Storage;

namespace DemoFl.Identity;

/// <summary>What a server's operators show to have it do something. Immutable; never printed.</summary>
internal sealed class AdminToken
{
    /// <summary>The shortest token, in characters: nobody is kept from trying.</summary>
    public const int MinLength = 32;

    private const string Scheme = "Bearer ";
    private const string Prefix = "demofl-admin-";
    private const int SecretSize = 32;
    private const int MaxFileSize = 4096;

    private readonly byte[] _hash;

    /// <exception cref="ArgumentException">The token is too short.</exception>
    public AdminToken(string token)
    {
        if (token.Length < MinLength)
        {
            throw new ArgumentException($"An admin token has at least {MinLength} characters, not {token.Length}.", nameof(token))
                .DueToInput();
        }

        _hash = HashOf(token);
    }

    /// <summary>The SHA-256 of the token's UTF-8 bytes, by which the other servers of a cluster recognise it.</summary>
    public ReadOnlyMemory<byte> Sha256 => _hash;

    /// <summary>The token in a file, which is made with mode 0600 and 256 random bits if there is none. Space around the token is no part of it.</summary>
    /// <exception cref="IdentityFileException">The file cannot be read or written, others can read it, or it holds no token of <see cref="MinLength"/>.</exception>
    public static AdminToken LoadOrCreate(string path)
    {
        if (!File.Exists(path))
        {
            string made = Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretSize));
            IdentityFile.Write(path, Encoding.UTF8.GetBytes(made + "\n"), IdentityFile.OwnerOnly, overwrite: false);
        }

        IdentityFile.RestrictAfterGroupChange(path);
        return new AdminToken(Read(path));
    }

    /// <summary>The token in a file as an operator shows it.</summary>
    /// <exception cref="IdentityFileException">As for <see cref="LoadOrCreate"/>, or there is no such file.</exception>
    public static string Read(string path)
    {
        string token = IdentityFile.ReadText(path, MaxFileSize, secret: true).Trim();
        return token.Length >= MinLength
            ? token
            : throw new IdentityFileException(
                path,
                $"holds {token.Length} characters, and an admin token has at least {MinLength}. "
                    + "Remove it, and the server makes one; in a cluster, copy it from another server.");
    }

    /// <summary>Whether an HTTP Authorization header shows this token (RFC 6750). The time tells nothing of how much of it is right.</summary>
    /// <param name="authorization">From an untrusted source.</param>
    public bool IsShownBy(string authorization) =>
        authorization.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && CryptographicOperations.FixedTimeEquals(HashOf(authorization[Scheme.Length..]), _hash);

    /// <summary>The type's name; nothing secret.</summary>
    public override string ToString() => nameof(AdminToken);

    private static byte[] HashOf(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));
}
