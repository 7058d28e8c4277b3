using DemoFl.Market;
using DemoFl.Marketplace.Desk;
using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace;

/// <summary>Members of release 2 name no version of the sale protocol, and know only the first contract and its rules.</summary>
internal static class EarlierMembers
{
    public const string Warning =
        "This sale runs by release 2's rules. No pay is guaranteed, a model that misses the quality threshold is still handed over, "
        + "and a refund waits for the deadline. The buyer assigns the roles, and a dishonest buyer or server could read validators' rows.";

    /// <summary>Appended to the buyer's name, because the pages of release 2 have no place for a warning.</summary>
    public const string NameSuffix = " (warning: release 2's rules guarantee neither pay nor validators' privacy)";

    /// <summary>Whether so many owners can only be found with a member of release 2.</summary>
    public static bool NeedsOldOwners(this OfferedColumns offered, ModelColumns columns, int owners) =>
        offered.OwnersFor(columns).ToLookup(t => t.Protocol >= MarketFacts.Protocol) is var current
        && current[true].Count() < owners
        && current[false].Any();

    /// <summary>The sales that a member with this version of the protocol can take part in.</summary>
    public static SalesNews SeenWith(this SalesNews news, int protocol) =>
        protocol >= MarketFacts.Protocol ? news : news with { Sales = [.. news.Sales.Where(s => !s.ReadRequest().HasGuarantees)] };
}
