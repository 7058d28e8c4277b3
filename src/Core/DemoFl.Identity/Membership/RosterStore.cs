namespace DemoFl.Identity;

/// <summary>Holds the newest <see cref="SignedRoster"/> of one organiser and federation, also across restarts. Thread-safe.</summary>
internal sealed class RosterStore
{
    /// <summary>The usual folder, in a server's folder or a node's state folder.</summary>
    public const string FolderName = "rosters";

    private readonly Lock _gate = new();
    private readonly string? _path;
    private volatile SignedRoster _current;
    private Action? _readFile;

    /// <summary>Starts from the stored roster, unless the given one may succeed it.</summary>
    /// <param name="pinned">Pins the organiser and the federation.</param>
    /// <param name="folder">Stores the newest version; null keeps it in memory only.</param>
    /// <exception cref="IdentityFileException">
    /// Nothing can be stored, or the stored roster is damaged. Ignoring it could undo a removal.
    /// </exception>
    public RosterStore(SignedRoster pinned, string? folder = null)
    {
        _path = folder is null ? null : PathIn(folder, pinned);
        var stored = File.Exists(_path) ? SignedRoster.Load(_path) : null;
        bool isSameFederation = stored is not null && pinned.Mismatch(stored.Organiser.Span, stored.Content.Federation) is null;
        _current = isSameFederation && stored!.RefusalOf(pinned) is not null ? stored : pinned;
        if (_path is not null && _current != stored)
        {
            pinned.Save(_path);
        }
    }

    /// <summary>
    /// Raised after a newer version is stored, in the order of versions, on the offering thread. Handlers must not block.
    /// </summary>
    public event Action<SignedRoster>? Changed;

    /// <summary>The newest version.</summary>
    public SignedRoster Current => _current;

    /// <summary>The file in a folder that stores the successors of a roster. Each organiser and federation has its own.</summary>
    public static string PathIn(string folder, SignedRoster roster)
    {
        string organiser = Convert.ToHexStringLower(IdentityPublicKey.IdOf(roster.Organiser.Span), 0, 8);
        return Path.Combine(folder, $"{roster.Content.Federation}-{organiser}.roster");
    }

    /// <summary>Pins the signed roster in a file. <see cref="Refresh"/> takes newer versions from that file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="folder">Stores the newest version.</param>
    /// <param name="complain">Told when the file has changed and is not an acceptable successor.</param>
    /// <exception cref="IdentityFileException">The file or the stored roster is damaged, or nothing can be stored.</exception>
    public static RosterStore Follow(string path, string folder, Action<string> complain)
    {
        RosterStore? store = null;
        var file = new FollowedFile<SignedRoster>(path, Take, complain, SignedRoster.Load);
        var pinned = file.Current;
        store = new RosterStore(pinned, folder) { _readFile = () => _ = file.Current };
        if (pinned.Version >= store.Current.Version && store.Offer(pinned) is { } conflict)
        {
            complain($"{path} is ignored, and the stored roster applies. {conflict}");
        }

        return store;

        SignedRoster Take(string changed) =>
            SignedRoster.Load(changed) is var roster && store?.Offer(roster) is { } refusal
                ? throw new IdentityFileException(changed, $"is ignored. {refusal}")
                : roster;
    }

    /// <summary>Looks at the followed file, if there is one. The host calls it about once a second.</summary>
    public void Refresh() => _readFile?.Invoke();

    /// <summary>Verifies a text from an untrusted source, and offers it.</summary>
    /// <inheritdoc cref="Offer(SignedRoster)"/>
    public string? Offer(string text) => _current.ParseSuccessor(text, out string? refusal) is { } roster ? Offer(roster) : refusal;

    /// <summary>Stores a roster and makes it current, if it may succeed the current one.</summary>
    /// <returns>Null if the roster is current now or was before; otherwise the reason that it was refused.</returns>
    /// <exception cref="IdentityFileException">The roster cannot be stored, and nothing has changed.</exception>
    public string? Offer(SignedRoster roster)
    {
        lock (_gate)
        {
            if (_current.RefusalOf(roster) is { } refusal)
            {
                return _current.IsSameAs(roster) ? null : refusal;
            }

            if (_path is not null)
            {
                roster.Save(_path);
            }

            _current = roster;
            Changed?.Invoke(roster);
            return null;
        }
    }
}
