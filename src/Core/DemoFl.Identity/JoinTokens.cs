using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace DemoFl.Identity;

/// <summary>
/// Tokens that admit a node to a server, each for one node. They never vouch for its key. The file keeps the SHA-256 of a token per
/// line in hex, and until when it is good ('#' begins a comment), never a token: tokens are 256 random bits, so their plain hash reveals nothing.
/// </summary>
/// <remarks>
/// Every file has one writer. The token file is its operator's: it may grow while the server runs and is read again when it has changed.
/// Redemptions go to a second file, the server's own: the same path with ".redeemed", lines of a token's hash and the id of the node
/// that used it up. Thread-safe; one server to a file.
/// </remarks>
internal sealed class JoinTokens
{
    /// <summary>The most tokens of a file.</summary>
    public const int MaxTokens = 4096;

    /// <summary>The longest token that is looked at, in characters.</summary>
    public const int MaxTokenLength = 128;

    /// <summary>The largest file, in bytes.</summary>
    public const int MaxFileSize = 1024 * 1024;

    private const string Prefix = "demofl-join-";
    private const int SecretSize = 32;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly SortedDictionary<string, byte[]> _redeemed;
    private IReadOnlyList<ListedToken> _listed;
    private FileStamp _stamp;

    private JoinTokens(IReadOnlyList<ListedToken> listed, SortedDictionary<string, byte[]> redeemed, string path, FileStamp stamp)
    {
        _listed = listed;
        _redeemed = redeemed;
        _path = path;
        _stamp = stamp;
    }

    /// <summary>Makes a new token: "demofl-join-" and 256 random bits in Base64url. Show it once, keep its <see cref="HashOf"/>.</summary>
    public static string Generate() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretSize));

    /// <summary>The line that a token has in the file: 64 hex digits.</summary>
    public static string HashOf(string token) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    /// <summary>Loads a token file and what was redeemed from it.</summary>
    /// <exception cref="IdentityFileException">A file is missing, too large or malformed; the message names the line.</exception>
    public static JoinTokens Load(string path)
    {
        var stamp = FileStamp.Of(path);
        string redeemedPath = RedeemedPath(path);
        SortedDictionary<string, byte[]> redeemed =
            File.Exists(redeemedPath) ? Read(redeemedPath, TokenText.ParseRedeemed) : TokenText.ParseRedeemed("");
        return new JoinTokens(Read(path, TokenText.ParseListed), redeemed, path, stamp);
    }

    /// <summary>Adds the hash of a token to a token file, creating it with mode 0600 if there is none. Comments in it are kept.</summary>
    /// <exception cref="IdentityFileException">The file cannot be read or written, is malformed, or is full.</exception>
    /// <param name="path">The file.</param>
    /// <param name="token">The token.</param>
    /// <param name="until">Until when a node can use it, in whole seconds; null for ever.</param>
    public static void Append(string path, string token, DateTimeOffset? until = null)
    {
        string before = File.Exists(path) ? Read(path, text => text) : "";
        string separator = before.Length == 0 || before.EndsWith('\n') ? "" : "\n";
        string end = until?.UtcDateTime.ToString($" {ListedToken.TimeFormat}", CultureInfo.InvariantCulture) ?? "";
        string after = $"{before}{separator}{HashOf(token)}{end}\n";
        Checked(path, after, TokenText.ParseListed);
        Write(path, after);
    }

    /// <summary>Uses up a token for a node that has proven its id. The node may show it again later, also past its end; nobody else may.</summary>
    /// <param name="token">From an untrusted source.</param>
    /// <param name="nodeId">32 bytes.</param>
    /// <param name="now">The time at which it must be good.</param>
    /// <returns>Whether the node is admitted. When true, the redemption is in the file of redemptions.</returns>
    /// <exception cref="ArgumentException">The id is not 32 bytes.</exception>
    /// <exception cref="IdentityFileException">
    /// The file has changed and is malformed now, or is gone; or the redemption cannot be written and has not happened.
    /// </exception>
    public bool Redeem(string token, ReadOnlySpan<byte> nodeId, DateTimeOffset now)
    {
        if (nodeId.Length != IdentityPublicKey.IdSize)
        {
            throw new ArgumentException($"An id has {IdentityPublicKey.IdSize} bytes, not {nodeId.Length}.", nameof(nodeId));
        }

        lock (_gate)
        {
            if (Find(token) is not { } listed)
            {
                return false;
            }

            string hash = Convert.ToHexStringLower(listed.Hash);
            if (_redeemed.TryGetValue(hash, out byte[]? owner))
            {
                return nodeId.SequenceEqual(owner);
            }

            if (now > listed.Until)
            {
                return false;
            }

            _redeemed.Add(hash, nodeId.ToArray());
            try
            {
                SaveRedeemed();
            }
            catch
            {
                _redeemed.Remove(hash);
                throw;
            }

            return true;
        }
    }

    /// <summary>Takes a redemption at another server, which counts: it was agreed on.</summary>
    /// <param name="hash">As <see cref="HashOf"/> gives it.</param>
    /// <param name="nodeId">Of the node that used it up.</param>
    /// <exception cref="IdentityFileException">It cannot be written.</exception>
    public void Adopt(string hash, ReadOnlySpan<byte> nodeId)
    {
        lock (_gate)
        {
            if (!_redeemed.TryGetValue(hash, out byte[]? owner) || !nodeId.SequenceEqual(owner))
            {
                _redeemed[hash] = nodeId.ToArray();
                SaveRedeemed();
            }
        }
    }

    /// <summary>The type's name; nothing secret.</summary>
    public override string ToString() => nameof(JoinTokens);

    private ListedToken? Find(string token)
    {
        if (string.IsNullOrEmpty(token) || token.Length > MaxTokenLength)
        {
            return null;
        }

        ReadAgainIfChanged();
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(token));
        ListedToken? found = null;
        foreach (var known in _listed)
        {
            // No early exit: the time must not tell how far the search went.
            found = CryptographicOperations.FixedTimeEquals(hash, known.Hash) ? known : found;
        }

        return found;
    }

    private void ReadAgainIfChanged()
    {
        var stamp = FileStamp.Of(_path);
        if (stamp == _stamp)
        {
            return;
        }

        _listed = Read(_path, TokenText.ParseListed);
        _stamp = stamp;
    }

    private void SaveRedeemed()
    {
        if (_redeemed.Count > MaxTokens)
        {
            throw new IdentityFileException(RedeemedPath(_path), $"holds {MaxTokens} redemptions. Remove those of tokens that are gone.");
        }

        Write(RedeemedPath(_path), TokenText.Format(_redeemed));
    }

    private static string RedeemedPath(string path) => path + ".redeemed";

    private static T Read<T>(string path, Func<string, T> parse) =>
        Checked(path, IdentityFile.ReadText(path, MaxFileSize), parse);

    private static T Checked<T>(string path, string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (FormatException cause)
        {
            throw new IdentityFileException(path, $"is not a valid token file. {cause.Message}", cause);
        }
    }

    private static void Write(string path, string text) =>
        IdentityFile.Write(path, Encoding.UTF8.GetBytes(text), IdentityFile.OwnerOnly, overwrite: true);
}
