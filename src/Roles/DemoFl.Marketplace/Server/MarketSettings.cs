using System.Net;
using System.Numerics;
using DemoFl.Identity;
using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>Settings of a market's server.</summary>
internal sealed record MarketSettings
{
    /// <summary>Display name.</summary>
    public string Name { get; init; } = "market";

    /// <summary>The state folder.</summary>
    public required string Folder { get; init; }

    /// <summary>The listening address.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>The port; 0 takes a free one.</summary>
    public int Port { get; init; }

    /// <summary>TLS certificate; null for plain HTTP.</summary>
    public OwnCertificate? Certificate { get; init; }

    /// <summary>Starting balance of a new member on the market's own chain.</summary>
    public BigInteger Welcome { get; init; } = 100 * Unit;

    /// <summary>An Ethereum node, whose URL stays secret; null for a chain of the market's own.</summary>
    public Uri? Ethereum { get; init; }

    /// <summary>A node of the same chain to publish to members; null to relay their calls.</summary>
    public Uri? PublicEthereum { get; init; }

    /// <summary>Blocks after which an Ethereum transaction counts as final; null for 3, or 1 on a development chain.</summary>
    public int? Confirmations { get; init; }

    /// <summary>Time offline after which a member's listings expire, and its sales continue without it or are refunded.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Path of the file of admitted accounts and invitations; null admits every account.</summary>
    public string? Roster { get; init; }

    /// <summary>Sustained calls per second from one IP address.</summary>
    public int RateLimit { get; init; } = 200;

    /// <summary>
    /// A replicated chain; null for a local one in <see cref="Folder"/>, or for <see cref="Ethereum"/>. Owned by the caller.
    /// </summary>
    public IOwnChain? Chain { get; init; }

    /// <summary>Address of the market's contract; null to deploy one at the first start.</summary>
    public Account? Contract { get; init; }

    /// <summary>One currency unit: 10^18 wei, like an Ether.</summary>
    public static BigInteger Unit { get; } = BigInteger.Pow(10, 18);
}
