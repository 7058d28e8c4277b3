using DemoFl.Market;
using DemoFl.Marketplace.Desk;
using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace;

/// <summary>
/// Members of release 2 name no version of the sale protocol, and know only the first contract and its rules. Those of release 3 name
/// version 2, and attest only steps with constant momentum.
/// </summary>
internal static class EarlierMembers
{
    private const int EscrowProtocol = 2,
        RampProtocol = 3;

    public const string Warning =
        "This sale runs by release 2's rules. No pay is guaranteed, a model that misses the quality threshold is still handed over, "
        + "and a refund waits for the deadline. The buyer assigns the roles, and a dishonest buyer or server could read validators' rows.";

    /// <summary>Appended to the buyer's name, because the pages of release 2 have no place for a warning.</summary>
    public const string NameSuffix = " (warning: release 2's rules guarantee neither pay nor validators' privacy)";

    /// <summary>Whether so many owners can only be found with a member of release 2.</summary>
    public static bool NeedsOldOwners(this OfferedColumns offered, ModelColumns columns, int owners) =>
        offered.OwnersFor(columns).ToLookup(t => t.Protocol >= EscrowProtocol) is var current
        && current[true].Count() < owners
        && current[false].Any();

    /// <summary>Whether an order can ramp its momentum without excluding an owner that could otherwise take part.</summary>
    public static bool AllowsRamp(this OfferedColumns offered, ModelColumns columns, MarketFacts? server) =>
        server?.ServerProtocol >= RampProtocol && offered.OwnersFor(columns).All(t => t.Protocol >= RampProtocol);

    public static bool CountsPricedOut(this MarketFacts? server) => server?.ServerProtocol >= RampProtocol;

    /// <summary>The sales that a member with this version of the protocol can take part in.</summary>
    public static SalesNews SeenWith(this SalesNews news, int protocol)
    {
        if (protocol >= MarketFacts.Protocol)
        {
            return news;
        }

        var understood = news.Sales.Where(sale => ProtocolOf(sale.ReadRequest()) <= protocol);
        return news with { Sales = [.. understood] };
    }

    /// <summary>The ramp also changes the learning rate, which each trainer applies itself.</summary>
    private static int ProtocolOf(ModelRequest request)
    {
        if (request.RampsMomentum)
        {
            return RampProtocol;
        }

        return request.HasGuarantees ? EscrowProtocol : 0;
    }
}
