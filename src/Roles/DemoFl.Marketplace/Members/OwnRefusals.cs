using System.Collections.Concurrent;

namespace DemoFl.Marketplace.Members;

/// <summary>Keeps the market's record of an owner's refusals equal to the owner's decisions and rules. One send at a time.</summary>
internal sealed class OwnRefusals(MemberContext links, OwnerSide owner)
{
    /// <summary>By sale: the last report that the market has taken.</summary>
    private volatile ConcurrentDictionary<string, RefusalCause> _sent = [];

    /// <summary>Makes each report due again. The market keeps them only in memory, so a new connection may find none.</summary>
    public void Forget() => _sent = [];

    /// <summary>Brings the market's record of an open request up to date, and removes a consent that the owner has taken back.</summary>
    public async Task SendAsync(KnownSale sale, CancellationToken stop)
    {
        if (owner.AgreedTo(sale.Id) is null && sale.Consents.Any(consent => consent.Owner == links.Account))
        {
            await links.Client.RetractAsync(sale.Id, stop);
        }

        var sent = _sent;
        var cause = CauseOf(sale);
        bool isCounted = sale.Facts.PricedOut + sale.Facts.Declined > 0;
        bool isDue = sent.TryGetValue(sale.Id, out var last) ? cause != last : cause != RefusalCause.None || isCounted;
        if (isDue)
        {
            await links.Client.ReportRefusalAsync(sale.Id, new Refusal(cause), stop);
            sent[sale.Id] = cause;
        }
    }

    /// <summary>An owner whose dataset does not fit the request is not among those that its buyer counts on.</summary>
    private RefusalCause CauseOf(KnownSale sale)
    {
        if (sale.Request.Buyer == links.Account || owner.StateOf(sale) is not { State: RequestState.Declined, Table: { } table })
        {
            return RefusalCause.None;
        }

        if (table.Rows < 2 * sale.Columns.Names.Count)
        {
            return RefusalCause.None;
        }

        var unpaid = table.Rules with { LeastPay = 0 };
        return owner.HasDeclined(sale) || unpaid.ObjectionTo(sale.Request) is not null ? RefusalCause.Other : RefusalCause.Pay;
    }
}
