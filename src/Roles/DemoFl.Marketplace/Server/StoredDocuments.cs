using System.Runtime.CompilerServices;
using System.Text.Json;
using DemoFl.Market;

namespace DemoFl.Marketplace.Desk;

/// <summary>Reads the documents of stored sales, whose signatures the server verified on arrival.</summary>
internal static class StoredDocuments
{
    private static readonly ConditionalWeakTable<SignedText, ModelRequest> Requests = [];

    public static ModelRequest ReadRequest(this SaleFacts sale) =>
        Requests.GetValue(sale.Request, request => JsonSerializer.Deserialize(request.Text, MarketJson.Default.ModelRequest)!);

    public static OwnerConsent ReadConsent(this SignedText consent) =>
        JsonSerializer.Deserialize(consent.Text, MarketJson.Default.OwnerConsent)!;

    /// <summary>The buyer and the consenting owners.</summary>
    public static IEnumerable<(Account Account, string Name)> Participants(this SaleFacts sale)
    {
        var request = sale.ReadRequest();
        var owners = sale.Consents.Select(ReadConsent).Select(c => (c.Owner, c.Name));
        return owners.Prepend((request.Buyer, request.BuyerName));
    }
}
