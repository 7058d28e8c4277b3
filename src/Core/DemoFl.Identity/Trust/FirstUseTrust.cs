namespace DemoFl.Identity;

/// <summary>
/// Pins the key with which a name first appears and refuses any other from then on. Does not vouch for keys: whoever controls the
/// first contact chooses the key, so the promises hold only against servers that are honest but curious.
/// </summary>
/// <remarks>
/// Pins are kept in memory or in a file. The file is a roster: once reviewed, it can be used as one. Thread-safe within a process; two
/// processes must not share a file.
/// </remarks>
internal sealed class FirstUseTrust : ITrustPolicy
{
    /// <summary>
    /// The most names that are pinned: more than a round can have parties, since each of its leaders pins them all. Names cost an attacker nothing, so
    /// memory must have a bound.
    /// </summary>
    public const int MaxPins = 32_768;

    private readonly Lock _gate = new();
    private readonly string? _path;

    // Not a roster, which is copied with every entry that it gains: N nodes that join would cost N^2.
    private readonly List<RosterEntry> _pins = [];
    private readonly Dictionary<string, RosterEntry> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RosterEntry> _byKey = new(StringComparer.Ordinal);

    /// <summary>Pins in memory: a restart forgets them.</summary>
    public FirstUseTrust()
    {
    }

    /// <summary>Pins in a file, which is created at the first pin.</summary>
    /// <exception cref="IdentityFileException">The file exists but is no roster, or cannot be read.</exception>
    public FirstUseTrust(string path)
    {
        _path = path;
        foreach (var entry in File.Exists(path) ? Roster.Load(path).Entries : [])
        {
            Keep(entry);
        }
    }

    /// <summary>What has been pinned so far.</summary>
    public Roster Pins
    {
        get
        {
            lock (_gate)
            {
                return Roster.Of(_pins);
            }
        }
    }

    /// <summary>False.</summary>
    public bool VouchesForKeys => false;

    /// <summary>Judges a claim; pins the key when neither it nor the name has been seen.</summary>
    /// <exception cref="IdentityFileException">A new pin cannot be written; it is not kept in memory either.</exception>
    public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now)
    {
        if (ClaimForm.Refusal(claim) is { } malformed)
        {
            return malformed;
        }

        lock (_gate)
        {
            return Refusal(claim) is { } refused ? refused
                : !_byName.ContainsKey(claim.Name) ? Pin(claim)
                : new TrustDecision.Trusted("same key as at first use");
        }
    }

    /// <summary>Takes a pin that another server made. Where it differs from what is pinned here, it counts: it was agreed on.</summary>
    /// <exception cref="IdentityFileException">It cannot be written.</exception>
    public void Adopt(RosterEntry pin)
    {
        lock (_gate)
        {
            RosterEntry? named = _byName.GetValueOrDefault(pin.Name), keyed = _byKey.GetValueOrDefault(Roster.KeyOf(pin.PublicKey.Span));
            if (named is not null && named == keyed)
            {
                return;
            }

            RosterEntry[] wrong = [.. new[] { named, keyed }.OfType<RosterEntry>()];
            if (_path is not null)
            {
                Roster.Of([.. _pins.Except(wrong), pin]).Save(_path);
            }

            foreach (var entry in wrong)
            {
                _pins.Remove(entry);
                _byName.Remove(entry.Name);
                _byKey.Remove(Roster.KeyOf(entry.PublicKey.Span));
            }

            Keep(pin);
        }
    }

    private TrustDecision.Refused? Refusal(IdentityClaim claim)
    {
        string claimed = ClaimForm.Describe(claim.Name, claim.PublicKey);
        RosterEntry? named = _byName.GetValueOrDefault(claim.Name);
        RosterEntry? keyed = _byKey.GetValueOrDefault(Roster.KeyOf(claim.PublicKey.Span));
        return named switch
        {
            null when keyed is not null => new($"The key of '{claimed}' was first seen as '{keyed.Name}'. A key keeps its name."),
            null when _pins.Count >= MaxPins => new($"'{claimed}' is new, and {MaxPins} names are pinned already."),
            null => null,
            { IsServer: true } => new($"'{claim.Name}' is pinned as a server, not as a node."),
            _ when !named.PublicKey.Span.SequenceEqual(claim.PublicKey.Span) => new(
                $"'{ClaimForm.Describe(named.Name, named.PublicKey)}' was seen first, and '{claimed}' has another key. "
                + "If the key was replaced on purpose, remove the old pin."),
            _ => null,
        };
    }

    private TrustDecision.Trusted Pin(IdentityClaim claim)
    {
        // The claim's memory is the caller's and may be reused.
        var entry = new RosterEntry(claim.Name, claim.PublicKey.ToArray());
        if (_path is not null)
        {
            Roster.Of([.. _pins, entry]).Save(_path);
        }

        Keep(entry);
        return new TrustDecision.Trusted("first use: the key is pinned from now on, unauthenticated (trust on first use)");
    }

    private void Keep(RosterEntry entry)
    {
        _pins.Add(entry);
        _byName.Add(entry.Name, entry);
        _byKey.Add(Roster.KeyOf(entry.PublicKey.Span), entry);
    }
}
