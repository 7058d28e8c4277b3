using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Storage;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Relay.Access;

/// <summary>Generates and validates named tokens, and applies changes to a list of them.</summary>
internal static class TokenRules
{
    /// <summary>Bounded because all tokens must fit in a cluster's log snapshot.</summary>
    public const int MaxTokens = 256;

    public const int MaxNameLength = 64;

    private const int SecretBytes = 32;

    public static string Name(this AccessRole role) => role.ToString().ToLowerInvariant();

    /// <summary>A fast hash suffices: a token has 256 random bits.</summary>
    public static ByteString HashOf(string token) => ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    /// <summary>Writes a new token to a file that only its owner can read, and returns the token's hash.</summary>
    /// <exception cref="IOException">The file exists or cannot be written.</exception>
    public static ByteString Generate(string path)
    {
        string token = "demofl-access-" + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        DurableFile.WriteShared(path, file => file.Write(Encoding.UTF8.GetBytes(token + "\n")), OwnerOnly, overwrite: false);
        return HashOf(token);
    }

    /// <summary>The reason that a name is invalid, or null.</summary>
    public static string? NameError(string name)
    {
        if (
            name.Length is 0 or > MaxNameLength
            || !char.IsAsciiLetterOrDigit(name[0])
            || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '@')
        )
        {
            return $"A token's name has 1 to {MaxNameLength} characters: an ASCII letter or digit, then also . _ - or @.";
        }

        if (IsSame(name, Caller.Admin))
        {
            return $"The name '{Caller.Admin}' belongs to the server's admin token. Choose another name.";
        }

        return null;
    }

    /// <summary>The reason that a token cannot be added to a list, or null.</summary>
    public static string? Error(IReadOnlyList<AccessToken> tokens, AccessToken token) =>
        token switch
        {
            _ when NameError(token.Name) is { } error => error,
            { Role: < AccessRole.Viewer or > AccessRole.Administrator } => "A token's role is viewer, analyst or administrator.",
            { Sha256.Length: not SHA256.HashSizeInBytes } => "A token needs the 32 bytes of its SHA-256 hash.",
            _ when token.ExpiresUnixMs < 0 || token.ExpiresUnixMs > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() =>
                "A token's expiry is a time in milliseconds since 1970, or 0 for none.",
            _ when tokens.FirstOrDefault(t => IsSame(t.Name, token.Name) || t.Sha256 == token.Sha256) is { } same =>
                $"The token '{same.Name}' exists already. Revoke it first, or choose another name.",
            _ when tokens.Count >= MaxTokens => $"The server has {MaxTokens} tokens, which is the limit. Revoke unused ones.",
            _ => null,
        };

    /// <summary>The list after a change. Deterministic, so that all servers agree; an invalid change has no effect.</summary>
    public static IReadOnlyList<AccessToken> Apply(IReadOnlyList<AccessToken> tokens, AccessTokenChange change)
    {
        if (change.Created is not { } created)
        {
            return [.. tokens.Where(t => t.Name != change.Revoked)];
        }

        return Error(tokens, created) is null ? [.. tokens, created] : tokens;
    }

    private static bool IsSame(string name, string other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);
}
