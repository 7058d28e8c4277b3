using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>A market's public metadata.</summary>
/// <param name="Name">Display name.</param>
/// <param name="Contract">Address of the contract that identifies the market.</param>
/// <param name="Aggregator">The account that aggregates the owners' updates.</param>
/// <param name="Ethereum">URL of a public Ethereum node; null if members reach the chain through the market's server.</param>
internal sealed record MarketFacts(string Name, Account Contract, Account Aggregator, Uri? Ethereum)
{
    /// <summary>The server's <see cref="Wire.VersionHeader"/>; null if it states none.</summary>
    public string? ProtocolVersion { get; init; }

    /// <summary>Address of the contract that holds the payments.</summary>
    public Account Escrow { get; init; }

    /// <summary>ID of the Ethereum chain; null if the market hosts its own.</summary>
    public long? ChainId { get; init; }

    /// <summary>Number of blocks after which a transaction counts as final; null if the market hosts its own chain.</summary>
    public int? Confirmations { get; init; }
}

/// <summary>A member's public profile.</summary>
/// <param name="Name">Self-declared display name.</param>
internal sealed record MemberFacts(string Name)
{
    /// <summary>An invitation code, for the first contact with a market that has a roster. It is not stored or published.</summary>
    public string? Invitation { get; init; }

    /// <summary>Shows only the name.</summary>
    public override string ToString() => Name;
}

/// <summary>Public listing of a dataset: metadata only, no rows.</summary>
/// <param name="Id">The owner's ID for the dataset.</param>
/// <param name="Owner">The owner's account.</param>
/// <param name="OwnerName">The owner's self-declared name.</param>
/// <param name="Name">Display name.</param>
/// <param name="Schema">The schema as JSON.</param>
/// <param name="Usual">Coarse centre and scale of numeric columns.</param>
/// <param name="Rows">Row count, to two significant digits.</param>
internal sealed record SharedTable(
    string Id,
    Account Owner,
    string OwnerName,
    string Name,
    string Schema,
    IReadOnlyDictionary<string, Usual> Usual,
    long Rows
);
