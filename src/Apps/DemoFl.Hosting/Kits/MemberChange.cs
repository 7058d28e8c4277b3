namespace DemoFl.Hosting.Kits;

/// <summary>How a participant differs from its entry in the last signed roster.</summary>
internal enum RosterChange
{
    None,
    Added,
    Removed,

    /// <summary>It has another identity key, TLS key or token.</summary>
    NewKey,

    /// <summary>It has the same keys, and another address, role or candidacy.</summary>
    NewTerms,
}

/// <summary>A participant's difference from the last signed roster.</summary>
/// <param name="Kind">The participant's kind.</param>
/// <param name="Name">The participant's name.</param>
/// <param name="Change">The difference.</param>
/// <param name="Fingerprint">That of the request; empty for a removed participant.</param>
internal sealed record MemberChange(ParticipantKind Kind, string Name, RosterChange Change, string Fingerprint)
{
    /// <summary>Whether the next roster trusts a key or token that the last one lacks.</summary>
    public bool AdmitsKey => Change is RosterChange.Added or RosterChange.NewKey;

    /// <summary>Whether the next roster no longer trusts a key or token of the last one.</summary>
    public bool RevokesKey => Change is RosterChange.Removed or RosterChange.NewKey;

    /// <summary>The change as tables, messages and JSON name it.</summary>
    public string Words =>
        Change switch
        {
            RosterChange.Added => "added",
            RosterChange.Removed => "removed",
            RosterChange.NewKey => "new key",
            RosterChange.NewTerms => "changed",
            _ => "",
        };
}
