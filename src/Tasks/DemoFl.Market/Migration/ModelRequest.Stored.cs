using System.Text.Json.Serialization;

namespace DemoFl.Market;

// A request is signed, so a stored one cannot be rewritten. These properties tell the rules under which it was made.
internal sealed partial record ModelRequest
{
    /// <summary>
    /// Whether the minimum reward is split among the owners who take part, who may be fewer than <see cref="Owners"/>. A stored request
    /// may lack it, and its ID in the contract follows from the pay that it was signed with.
    /// </summary>
    public bool PaysByParticipants { get; init; }

    /// <summary>Whether the sale was paid as DeltaML did in 2019, by the error of each owner's own model.</summary>
    [JsonPropertyName("isLegacy")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PaysByOwnModels { get; init; }

    /// <summary>False for a request that was made for release 3's constant momentum.</summary>
    public bool RampsMomentum { get; init; }

    /// <summary>
    /// False for a sale under release 2's rules. Its money is in the market's first contract, its roles were not drawn, and its first
    /// error is that of random weights. It has no minimum reward and no means, and its last checkpoint was sold.
    /// </summary>
    internal bool HasGuarantees => Escrow is not null;

    /// <summary>The reason that the sale can only be shown, delivered or refunded; null if it can be trained.</summary>
    internal string? Retirement =>
        HasGuarantees && RampsMomentum ? null : "The order follows the rules of an earlier release of DemoFl. Order the model again.";

    /// <summary>The buyer's name without the warning that was appended to it for the pages of release 2.</summary>
    internal string PlainBuyerName =>
        BuyerName.Replace(" (warning: release 2's rules guarantee neither pay nor validators' privacy)", "", StringComparison.Ordinal);

    /// <summary>The same request under today's rules.</summary>
    internal ModelRequest Renewed(Account escrow) => this with { Escrow = escrow, RampsMomentum = true, PaysByParticipants = true };
}
