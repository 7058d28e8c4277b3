using System.Text;
using DemoFl.Storage;

namespace DemoFl.Identity;

/// <summary>
/// One version of a federation's membership, signed by its organiser. An instance always has a valid signature by its own
/// <see cref="Organiser"/>; <see cref="RefusalOf"/> decides whether that organiser counts. Immutable, hence thread-safe.
/// <code>
/// #: demofl-roster 1
/// #: federation cardio
/// #: version 3
/// #: organiser MFkwEwYHKoZIzj0C...
/// node alice MFkwEwYHKoZIzj0C...
/// server s1 MFkwEwYHKoZIzj0C...
/// #: address s1 https://s1.example.org:5000 https://s1.example.org:5001
/// #: person anna analyst 9f86d081...
/// #: revoked MFkwEwYHKoZIzj0C...
/// #: history 5c1f09be... 1
/// #: signature 3q2+7w...
/// </code>
/// </summary>
internal sealed class SignedRoster
{
    /// <summary>The longest text, in characters, all of them ASCII. It holds about 7,000 keys.</summary>
    public const int MaxSize = 1024 * 1024;

    private const string Domain = "roster";

    private readonly string _statement;
    private readonly HashSet<string> _revoked;

    private SignedRoster(RosterContent content, long version, byte[] organiser, string statement, byte[] signature)
    {
        Content = content;
        Version = version;
        Organiser = organiser;
        _statement = statement;
        Text = $"{statement}{SignedRosterText.SignatureMark}{Convert.ToBase64String(signature)}\n";
        _revoked = [.. content.Revoked.Select(key => Roster.KeyOf(key.Span))];
    }

    /// <summary>The federation's name, members, addresses, people and revoked keys.</summary>
    public RosterContent Content { get; }

    /// <summary>Counts from 1.</summary>
    public long Version { get; }

    /// <summary>The encoded public key that signed this roster.</summary>
    public ReadOnlyMemory<byte> Organiser { get; }

    /// <summary>The text of the file and on the wire.</summary>
    public string Text { get; }

    /// <summary>Signs the first version of a roster, or the version after <paramref name="previous"/>.</summary>
    /// <param name="content">
    /// The membership. The revoked keys of <paramref name="previous"/> are added, and the keys that only it lists.
    /// </param>
    /// <param name="organiser">The organiser's key.</param>
    /// <param name="previous">The latest version, if there is one.</param>
    /// <exception cref="ArgumentException">
    /// The content is invalid or too large, or the result could not succeed <paramref name="previous"/>.
    /// </exception>
    public static SignedRoster Sign(RosterContent content, IdentityKey organiser, SignedRoster? previous = null) =>
        SignAfter(content, organiser, previous is null ? [] : [previous]);

    /// <summary>Signs a version that succeeds several rosters, which may have diverged, and knows the removals of all of them.</summary>
    /// <exception cref="ArgumentException">The content is invalid or too large, or the result could not succeed one of them.</exception>
    public static SignedRoster SignAfter(RosterContent content, IdentityKey organiser, IReadOnlyList<SignedRoster> previous)
    {
        RosterContent[] earlier = [.. previous.Select(roster => roster.Content)];
        var keys = earlier.SelectMany(before => before.Revoked.Concat(before.Members.Entries.Select(e => e.PublicKey)));
        var revoked = keys.Where(key => content.Members.Find(key.Span) is null).Concat(content.Revoked);
        content = content with
        {
            Revoked = [.. revoked.DistinctBy(key => Roster.KeyOf(key.Span))],
            History = RemovalHistory.Of(content, earlier),
            HasChangedCluster = earlier.Any(before =>
                before.Cluster.Count > 0 && (before.HasChangedCluster || !before.Cluster.SetEquals(content.Cluster))
            ),
        };
        string? error = content.Members.Find(organiser.PublicKey.Span) is { } member
            ? $"The organiser's key is also the key of '{member.Name}'. Sign with a key that no server or node holds."
            : content.Error();
        if (error is not null)
        {
            throw new ArgumentException(error).DueToInput();
        }

        long version = previous.Select(roster => roster.Version).DefaultIfEmpty().Max() + 1;
        string statement = SignedRosterText.Format(content, version, organiser.PublicKey.Span);
        byte[] signature = organiser.Sign(Domain, Encoding.UTF8.GetBytes(statement));
        var signed = new SignedRoster(content, version, organiser.PublicKey.ToArray(), statement, signature);
        string? refusal = previous.Select(roster => roster.RefusalOf(signed)).FirstOrDefault(reason => reason is not null);
        error = signed.Text.Length > MaxSize ? $"A signed roster has at most {MaxSize} bytes." : refusal;
        return error is null ? signed : throw new ArgumentException(error).DueToInput();
    }

    /// <summary>Whether a text is a signed roster or the remains of one, rather than a plain roster.</summary>
    public static bool IsSigned(string text) => SignedRosterText.IsSigned(text);

    /// <summary>Reads and verifies a text from an untrusted source. Windows line ends are accepted.</summary>
    /// <exception cref="FormatException">The text is truncated, changed or malformed.</exception>
    public static SignedRoster Parse(string text) => Parse(text, pinned: null);

    /// <summary>Reads and verifies a text that must be of this organiser and federation, in any version.</summary>
    /// <param name="text">From an untrusted source. Its entries are not parsed unless this organiser has signed them.</param>
    /// <param name="refusal">The reason for a result of null.</param>
    public SignedRoster? ParseSuccessor(string text, out string? refusal)
    {
        try
        {
            refusal = null;
            return Parse(text, this);
        }
        catch (FormatException e)
        {
            refusal = e.Message;
            return null;
        }
    }

    private static SignedRoster Parse(string text, SignedRoster? pinned)
    {
        text = text.Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\n');
        if (text.Length >= MaxSize)
        {
            throw new FormatException($"The roster has more than {MaxSize} bytes.");
        }

        if (!IsSigned(text))
        {
            throw new FormatException("The roster is not signed.");
        }

        int end = text.LastIndexOf('\n') + 1;
        byte[] signature = ParseSignature(text.AsSpan(end))
            ?? throw new FormatException("The roster does not end with a signature: it was truncated or edited after it was signed.");
        string statement = text[..end];
        var (federation, version, organiser) = SignedRosterText.ParseHead(statement);
        if (pinned?.Mismatch(organiser, federation) is { } mismatch)
        {
            throw new FormatException(mismatch);
        }

        return Signature.Verify(organiser, Domain, Encoding.UTF8.GetBytes(statement), signature)
            ? new SignedRoster(SignedRosterText.ParseContent(statement, federation), version, organiser, statement, signature)
            : throw new FormatException("The roster's signature does not match: it was changed after it was signed.");
    }

    /// <summary>The signature on a roster's last line; null if that line has no whole one.</summary>
    private static byte[]? ParseSignature(ReadOnlySpan<char> line)
    {
        if (!line.StartsWith(SignedRosterText.SignatureMark, StringComparison.Ordinal))
        {
            return null;
        }

        var base64 = line[SignedRosterText.SignatureMark.Length..];
        byte[] signature = new byte[Signature.Size];
        bool isDecoded = Convert.TryFromBase64Chars(base64, signature, out int size);
        return isDecoded && size == signature.Length ? signature : null;
    }

    /// <summary>Loads and verifies a file.</summary>
    /// <exception cref="IdentityFileException">The file is missing, or is not an intact signed roster.</exception>
    public static SignedRoster Load(string path) => Roster.Load(path, text => Parse(text));

    /// <summary>Loads and verifies a file, or returns null if it is a plain roster.</summary>
    /// <exception cref="IdentityFileException">The file is missing, or is a damaged signed roster.</exception>
    public static SignedRoster? LoadIfSigned(string path) => Roster.Load(path, text => IsSigned(text) ? Parse(text) : null);

    /// <summary>Saves the roster atomically and durably, for everybody to read.</summary>
    /// <exception cref="IdentityFileException">The file cannot be written.</exception>
    public void Save(string path) => IdentityFile.Write(path, Encoding.UTF8.GetBytes(Text), IdentityFile.Everyone, overwrite: true);

    /// <summary>Whether an encoded public key is revoked.</summary>
    public bool Revokes(ReadOnlySpan<byte> publicKey) => _revoked.Contains(Roster.KeyOf(publicKey));

    /// <summary>The names under which another membership lists a key or token that this roster has revoked.</summary>
    public IEnumerable<string> RevokedIn(RosterContent content)
    {
        var members = content.Members.Entries.Where(entry => Revokes(entry.PublicKey.Span));
        var people = content.People.Where(Content.History.Revokes);
        return members.Select(entry => entry.Name).Concat(people.Select(person => person.Name));
    }

    /// <summary>Whether this roster is the other one, or a successor that knows all of its members and removals.</summary>
    public bool Includes(SignedRoster other)
    {
        var unknown = RemovalHistory.IdsIn(other.Content).Except(RemovalHistory.IdsIn(Content)).Except(Content.History.Counts.Keys);
        return IsSameAs(other) || (other.RefusalOf(this) is null && !unknown.Any());
    }

    /// <summary>Whether both are the same version with the same content. Their signatures may differ.</summary>
    public bool IsSameAs(SignedRoster other) => _statement == other._statement;

    /// <summary>
    /// The reason that a roster cannot succeed this one, or null: it needs the same organiser and federation, a higher version, and
    /// knowledge of every key and removal so far.
    /// </summary>
    public string? RefusalOf(SignedRoster next)
    {
        if (Mismatch(next.Organiser.Span, next.Content.Federation) is { } mismatch)
        {
            return mismatch;
        }

        if (next.Version <= Version)
        {
            return $"The roster has version {next.Version}, which is not newer than version {Version}.";
        }

        string remedy = $"The organiser must sign again from version {Version}, which servers and nodes keep in their folder 'rosters'.";
        if (!next.Content.History.Includes(Content.History))
        {
            return $"The roster lacks removals that version {Version} has, so it was signed from an older copy. " + remedy;
        }

        // Signing revokes the keys that a version removes.
        var unlisted = Content.Members.Entries.Where(entry => next.Content.Members.Find(entry.PublicKey.Span) is null);
        return unlisted.FirstOrDefault(entry => !next.Revokes(entry.PublicKey.Span)) is { } forgotten
            ? $"The roster neither lists nor revokes '{forgotten.Name}', so it was signed from an older copy. {remedy}"
            : null;
    }

    /// <summary>The federation and the version.</summary>
    public override string ToString() => $"roster version {Version} of '{Content.Federation}'";

    internal string? Mismatch(ReadOnlySpan<byte> organiser, string federation)
    {
        if (!organiser.SequenceEqual(Organiser.Span))
        {
            return $"The roster is not signed by the organiser of the federation '{Content.Federation}'.";
        }

        if (federation != Content.Federation)
        {
            return $"The roster is for the federation '{federation}', not for '{Content.Federation}'.";
        }

        return null;
    }
}
