namespace DemoFl.Identity;

/// <summary>Holds the newest <see cref="SignedRoster"/> of one organiser and federation, also across restarts. Thread-safe.</summary>
public sealed class RosterStore
{
    private readonly Lock _gate = new();
    private readonly string? _path;
    private volatile SignedRoster _current;

    /// <summary>Starts from the newer of a given roster and the stored one.</summary>
    /// <param name="pinned">Pins the organiser and the federation.</param>
    /// <param name="folder">Stores the newest version; null keeps it in memory only.</param>
    /// <exception cref="IdentityFileException">The stored roster is damaged. Ignoring it could undo a removal.</exception>
    public RosterStore(SignedRoster pinned, string? folder = null)
    {
        _path = folder is null ? null : PathIn(folder, pinned);
        var stored = File.Exists(_path) ? SignedRoster.Load(_path) : null;
        _current = stored is not null && pinned.RefusalOf(stored) is null ? stored : pinned;
    }

    /// <summary>Raised after a newer version is stored, in the order of versions, on the offering thread. Handlers must not block.</summary>
    public event Action<SignedRoster>? Changed;

    /// <summary>The newest version.</summary>
    public SignedRoster Current => _current;

    /// <summary>The file in a folder that stores the successors of a roster. Each organiser and federation has its own.</summary>
    public static string PathIn(string folder, SignedRoster roster) =>
        Path.Combine(folder, $"{roster.Content.Federation}-{Convert.ToHexStringLower(IdentityPublicKey.IdOf(roster.Organiser.Span), 0, 8)}.roster");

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
