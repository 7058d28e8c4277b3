using System.Collections.Concurrent;
using DemoFl.Market;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>A member's cache of the market's sales, with their documents parsed once. Thread-safe.</summary>
internal sealed class KnownSales
{
    private readonly ConcurrentDictionary<string, KnownSale> _sales = [];

    /// <param name="stored">The member's own sales, which it knows before the market answers.</param>
    public KnownSales(IEnumerable<SaleFacts> stored)
    {
        foreach (var facts in stored)
        {
            Take(facts);
        }
    }

    public IEnumerable<KnownSale> All => _sales.Values;

    public KnownSale? Find(string id) => _sales.GetValueOrDefault(id);

    /// <summary>Caches a sale update; null if another member's document in it is invalid.</summary>
    public KnownSale? Take(SaleFacts facts)
    {
        try
        {
            var earlier = Find(facts.Id);
            var request = earlier?.Request ?? facts.Request.Read(MarketJson.Default.ModelRequest, r => r.Buyer);
            if (earlier is null)
            {
                request.Check();
            }

            // The documents that a user has seen must be those that the member signs and computes for.
            var agreed = facts.Terms is null ? null : earlier?.Agreed ?? Sale.Parse(facts.Terms);
            bool hasSameRequest = facts.Id == facts.Request.Id() && facts.Request == (earlier?.Facts.Request ?? facts.Request);
            bool hasSameTerms = agreed is null || (agreed.Text == facts.Terms && agreed.Terms.Request == facts.Request);
            if (!hasSameRequest || !hasSameTerms)
            {
                return null;
            }

            var verified = new KnownSale(facts, request, earlier?.Columns ?? request.Columns(), agreed);
            _sales[facts.Id] = verified;
            return verified;
        }
        catch (Exception e) when (e is InvalidDataException or ArgumentException)
        {
            return null;
        }
    }
}

/// <summary>A sale with its parsed documents.</summary>
/// <param name="Facts">The sale's public state.</param>
/// <param name="Request">The buyer's request.</param>
/// <param name="Columns">Features and target.</param>
/// <param name="Agreed">The terms that were paid for; null before payment.</param>
internal sealed record KnownSale(SaleFacts Facts, ModelRequest Request, ModelColumns Columns, Sale? Agreed)
{
    public string Id => Facts.Id;

    /// <summary>Whether owners can still join or leave.</summary>
    public bool IsOpen => Facts is { Stage: SaleStage.Asking, IsClosed: false };

    public SchemaField Target => Columns.Schema.Fields[Columns.Schema.Target!.Value];

    public IEnumerable<OwnerConsent> Consents => Facts.Consents.Select(c => c.Read(MarketJson.Default.OwnerConsent, o => o.Owner));
}
