using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

internal sealed partial class OwnerSide
{
    private async Task ConfirmAsync(SaleFacts facts, Sale terms, OwnerConsent own, AgreedSale agreed, CancellationToken stop)
    {
        var paid = await _links.Contract.OfferOfAsync(facts.Number, stop);
        bool hasConsent = terms.Terms.Request == facts.Request && terms.Terms.Consents.Contains(agreed.Consent);
        if (!hasConsent || !IsOfferFor(terms, paid))
        {
            // The order on chain differs from this owner's consent, so do not accept it.
            return;
        }

        if ((await _links.Contract.DataOfAsync(facts.Number, _links.Account, stop)).AsSpan().IndexOfAnyExcept((byte)0) < 0)
        {
            await _links.Contract.AcceptAsync(_links.Wallet, facts.Number, terms.Hash, own.Data, stop);
        }
    }

    private static bool IsOfferFor(Sale sale, PaidOffer paid)
    {
        bool hasTerms = paid.Terms.Span.SequenceEqual(sale.Hash.Span);
        bool hasPayment = paid.Buyer == sale.Request.Buyer && paid.Money == sale.Request.Money;
        return hasTerms && hasPayment && paid.Aggregator == sale.Terms.Aggregator;
    }
}
