using System.Numerics;
using System.Text.Json;

namespace DemoFl.Market.Tests;

/// <summary>Builds the terms of a sale with drawn roles, for owners without rows.</summary>
internal static class SignedTerms
{
    public static Sale Of(ModelRequest draft, AccountKey buyer, Account aggregator, (AccountKey Key, BigInteger LeastPay)[] owners)
    {
        var request = SignedText.Of(draft, MarketJson.Default.ModelRequest, buyer);
        string[] secrets = [.. owners.Select((_, i) => RoleDraw.SecretOf([(byte)i], request))];
        var consents = owners.Zip(secrets, (owner, secret) =>
        {
            var consent = new OwnerConsent(request.Hash(), owner.Key.Account, "owner", default, Rows: 100, RowSize: 1);
            consent = consent with { LeastPay = owner.LeastPay, Draw = RoleDraw.CommitmentTo(secret) };
            return SignedText.Of(consent, MarketJson.Default.OwnerConsent, owner.Key);
        });
        var drawn = RoleDraw.Shuffle(owners.Select(o => o.Key.Account), secrets);
        int validators = (draft with { Owners = owners.Length }).Validators;
        var terms = new SaleTerms(request, [.. consents], aggregator, drawn[validators..], drawn[..validators]) { Draw = secrets };
        return Sale.Parse(JsonSerializer.Serialize(terms, MarketJson.Default.SaleTerms));
    }
}
