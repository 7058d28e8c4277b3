namespace DemoFl.Marketplace;

/// <summary>Settings of a market member.</summary>
/// <param name="Name">Display name.</param>
/// <param name="Folder">Folder for datasets, keys and models.</param>
/// <param name="Market">The market's server.</param>
internal sealed record MemberSettings(string Name, string Folder, Uri Market)
{
    /// <summary>The member's own Ethereum node; null to use the one that the market publishes or relays.</summary>
    public Uri? Ethereum { get; init; }

    /// <summary>An invitation code, for a market that has a roster.</summary>
    public string? Invitation { get; init; }

    /// <summary>Omits the node's URL and the invitation, which are secrets.</summary>
    public override string ToString() => $"{Name} at {Market}";
}
