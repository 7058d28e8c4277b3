using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>Tells a buyer that the listed owners cannot fill an order. Those who have not answered count as able.</summary>
internal static class OwnerShortage
{
    /// <summary>The sentences for the buyer of an open order; null if enough owners can take part.</summary>
    /// <param name="sale">The order.</param>
    /// <param name="offered">The listings of the owners that are online.</param>
    /// <param name="atOrder">Those when the order was placed.</param>
    public static string? Of(KnownSale sale, OfferedColumns offered, OfferedColumns atOrder)
    {
        var leftOut = (sale.Facts.Dropped ?? []).Where(dropped => !dropped.MayReturn).Select(dropped => dropped.Owner);
        var listed = OwnersIn(offered).Union(sale.Consents.Select(consent => consent.Owner));

        // An owner that has declined and gone offline is no longer listed, and must not be subtracted twice.
        int declined = sale.Facts.Declined;
        int willing = listed.Union(OwnersIn(atOrder)).Count() - sale.Facts.PricedOut - declined;
        int able = Math.Max(sale.Facts.Consents.Count, Math.Min(listed.Count(), willing));
        if (able >= sale.Request.Owners)
        {
            return null;
        }

        string count = $"Of the {sale.Request.Owners} owners that this order needs, at most {able} can take part.";
        string further = "further owners list its columns";
        if (declined > 0)
        {
            count = $"{count} {declined} {(declined == 1 ? "has" : "have")} declined.";
            further = $"owners change their answers or {further}";
        }

        return able >= ModelRequest.FewestOwners
            ? $"{count} It starts only if you begin with fewer, or if {further}."
            : $"{count} It cannot start unless {further}. Cancel it, and order fewer columns or at a higher price.";

        IEnumerable<Account> OwnersIn(OfferedColumns listings) => listings.OwnersFor(sale.Columns).Select(t => t.Owner).Except(leftOut);
    }
}
