using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>Tells a buyer that the listed owners cannot fill an order. Those who have not answered count as able.</summary>
internal static class OwnerShortage
{
    /// <summary>The sentences for the buyer of an open order; null if enough owners can take part.</summary>
    public static string? Of(KnownSale sale, OfferedColumns offered)
    {
        var leftOut = (sale.Facts.Dropped ?? []).Where(dropped => !dropped.MayReturn).Select(dropped => dropped.Owner);
        var listed = offered.OwnersFor(sale.Columns).Select(table => table.Owner).Except(leftOut);
        var agreed = sale.Consents.Select(consent => consent.Owner);
        int declined = sale.Facts.Declined;
        int able = Math.Max(sale.Facts.Consents.Count, listed.Union(agreed).Count() - sale.Facts.PricedOut - declined);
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
    }
}
