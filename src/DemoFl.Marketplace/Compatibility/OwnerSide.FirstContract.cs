using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

internal sealed partial class OwnerSide
{
    private async Task ConfirmAsync(SaleFacts facts, Sale terms, OwnerConsent own, AgreedSale agreed, CancellationToken stop)
    {
        var paid = await _links.Contract.OfferOfAsync(facts.Number, stop);
        if (
            terms.Terms.Request != facts.Request
            || !terms.Terms.Consents.Contains(agreed.Consent)
            || !paid.Terms.Span.SequenceEqual(terms.Hash.Span)
            || paid.Buyer != terms.Request.Buyer
            || paid.Money != terms.Request.Money
            || paid.Aggregator != terms.Terms.Aggregator
        )
        {
            // The order on chain differs from this owner's consent, so do not accept it.
            return;
        }

        if ((await _links.Contract.DataOfAsync(facts.Number, _links.Account, stop)).AsSpan().IndexOfAnyExcept((byte)0) < 0)
        {
            await _links.Contract.AcceptAsync(_links.Wallet, facts.Number, terms.Hash, own.Data, stop);
        }
    }
}
