using System.Text;
using DemoFl.Storage;

namespace DemoFl.Identity;

/// <summary>
/// The list of who belongs to a federation. A text file that people write, review and sign off, one entry a line:
/// <code>
/// # comment
/// node alice MFkwEwYHKoZIzj0C...
/// server hub MFkwEwYHKoZIzj0C...
/// </code>
/// The last word is the Base64 of the encoded public key. No name and no key appears twice. Immutable, hence thread-safe.
/// </summary>
internal sealed class Roster
{
    /// <summary>The most entries of a roster.</summary>
    public const int MaxEntries = 65_536;

    /// <summary>The largest roster file, in bytes.</summary>
    public const int MaxFileSize = 16 * 1024 * 1024;

    private readonly List<RosterEntry> _entries = [];
    private readonly List<RosterEntry> _spares = [];
    private readonly Dictionary<string, RosterEntry> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RosterEntry> _byKey = new(StringComparer.Ordinal);

    private Roster(IEnumerable<RosterEntry> entries)
    {
        foreach (var entry in entries)
        {
            Add(entry);
        }
    }

    /// <summary>The roster without entries.</summary>
    public static Roster Empty { get; } = new([]);

    /// <summary>The entries, in the order of the file.</summary>
    public IReadOnlyList<RosterEntry> Entries => _entries;

    /// <summary>The nodes without data, in the order of the file.</summary>
    public IReadOnlyList<RosterEntry> Spares => _spares;

    /// <summary>Loads a roster file: UTF-8, or UTF-16 with its mark.</summary>
    /// <exception cref="IdentityFileException">The file is missing, too large or malformed; the message names the lines.</exception>
    public static Roster Load(string path) => Load(path, Parse);

    /// <summary>Reads a roster from text. The text of a <see cref="SignedRoster"/> must be intact.</summary>
    /// <exception cref="FormatException">Lists what is wrong by line number, up to 20 lines.</exception>
    public static Roster Parse(string text) =>
        SignedRoster.IsSigned(text) ? SignedRoster.Parse(text).Content.Members : new(RosterText.Parse(text));

    /// <summary>Saves the roster atomically, for everybody to read, replacing an older one. Comments of that one are lost.</summary>
    /// <exception cref="IdentityFileException">The file cannot be written.</exception>
    public void Save(string path) =>
        IdentityFile.Write(path, Encoding.UTF8.GetBytes(Format()), IdentityFile.Everyone, overwrite: true);

    /// <summary>The roster as text that <see cref="Parse"/> reads back: a line an entry, each ended by a line feed.</summary>
    public string Format() => string.Concat(_entries.Select(entry => $"{entry}\n"));

    /// <summary>The entry, node or server, with this name, or null.</summary>
    public RosterEntry? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The entry, node or server, with this key, or null.</summary>
    public RosterEntry? Find(ReadOnlySpan<byte> publicKey) => _byKey.GetValueOrDefault(KeyOf(publicKey));

    /// <summary>The roster with one more entry at its end.</summary>
    /// <exception cref="ArgumentException">The entry is malformed, its name or key is there already, or the roster is full.</exception>
    public Roster With(RosterEntry entry) => WithAll([entry]);

    /// <summary>The roster with these entries at its end. It copies the roster only once.</summary>
    /// <exception cref="ArgumentException">An entry is malformed, its name or key is there already, or the roster is full.</exception>
    public Roster WithAll(IEnumerable<RosterEntry> entries)
    {
        var longer = new Roster(_entries);
        foreach (var entry in entries)
        {
            longer.RequireRoomFor(entry);
            longer.Add(entry);
        }

        return longer;
    }

    /// <summary>Parses a roster file, and names the file in the error.</summary>
    internal static T Load<T>(string path, Func<string, T> parse)
    {
        try
        {
            return parse(IdentityFile.ReadText(path, MaxFileSize));
        }
        catch (FormatException cause)
        {
            throw new IdentityFileException(path, $"is not a valid roster. {cause.Message}", cause);
        }
    }

    /// <summary>A roster of entries that are well-formed and of which no two share a name or a key.</summary>
    internal static Roster Of(IEnumerable<RosterEntry> entries) => new(entries);

    /// <summary>What a key is found by.</summary>
    internal static string KeyOf(ReadOnlySpan<byte> publicKey) => Convert.ToHexString(publicKey);

    private void RequireRoomFor(RosterEntry entry)
    {
        string? complaint =
            RosterText.Complaint(entry)
            ?? (_byName.ContainsKey(entry.Name) ? $"the name '{entry.Name}' is in the roster already"
            : Find(entry.PublicKey.Span) is { } owner ? $"the key is in the roster already, as '{owner.Name}'"
            : _entries.Count == MaxEntries ? $"the roster is full ({MaxEntries} entries)"
            : null);
        if (complaint is not null)
        {
            throw new ArgumentException($"Cannot add to the roster: {complaint}.", nameof(entry)).DueToInput();
        }
    }

    /// <summary>Only for a roster that no caller has yet.</summary>
    private void Add(RosterEntry entry)
    {
        _entries.Add(entry);
        _byName.Add(entry.Name, entry);
        _byKey.Add(KeyOf(entry.PublicKey.Span), entry);
        if (entry.IsSpare)
        {
            _spares.Add(entry);
        }
    }
}
