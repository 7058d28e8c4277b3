using System.Collections.Concurrent;
using DemoFl.Market;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace.Desk;

/// <summary>
/// The market service, independent of HTTP: matches buyers with owners, aggregates encrypted updates and reports to the contract. It has no
/// decryption key. Thread-safe.
/// </summary>
internal sealed class MarketService : IAsyncDisposable
{
    private const int MostOpenSales = 100;

    private readonly TimeProvider _clock;
    private readonly SaleRunner _runner;

    /// <summary>The last report of each owner, by sale. Guarded by each sale's lock. Not persisted.</summary>
    private readonly ConcurrentDictionary<string, Dictionary<Account, RefusalCause>> _refusals = [];

    private MarketService(MarketSettings settings, TimeProvider clock, MarketChain chain, MarketRoster? roster, ILogger<MarketService> log)
    {
        _clock = clock;
        Chain = chain;
        Facts = chain.Facts with { ProtocolVersion = Wire.VersionHeader.Value };
        Members = new MemberDirectory(settings, chain.Aggregator.Chain as IOwnChain, roster, clock);
        Sales = new SaleStore(Path.Combine(settings.Folder, "sales"), clock);
        _runner = new SaleRunner(Sales, Questions, Members.Presence, chain, clock, log);
        foreach (
            var sale in Sales.All.Where(s => s.Stage is SaleStage.Ordered or SaleStage.Training or SaleStage.Stopped or SaleStage.Asking)
        )
        {
            _runner.Begin(sale.Id);
        }
    }

    public MarketFacts Facts { get; }

    public MarketChain Chain { get; }

    public MemberDirectory Members { get; }

    public RequestQueues Questions { get; } = new();

    public SaleStore Sales { get; }

    /// <exception cref="IOException">The folder or the Ethereum node cannot be used.</exception>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public static async Task<MarketService> OpenAsync(
        MarketSettings settings,
        HttpClient web,
        TimeProvider clock,
        ILogger<MarketService> log,
        CancellationToken stop
    )
    {
        var roster = settings.Roster is { } path ? new MarketRoster(path, clock) : null;
        roster?.Check();
        return new MarketService(settings, clock, await MarketChain.OpenAsync(settings, web, clock, stop), roster, log);
    }

    /// <summary>Registers a buyer's model request.</summary>
    public SaleFacts Ask(Account buyer, SignedText request)
    {
        var wanted = request.Read(MarketJson.Default.ModelRequest, r => r.Buyer);
        if (wanted.Retirement is { } reason)
        {
            throw new InvalidDataException(reason);
        }

        wanted.CheckKeyProof();
        wanted.Check();
        _ = new PaillierPublicKey(wanted.Key);
        if (wanted.Buyer != buyer || wanted.Market != Facts.Contract || wanted.Escrow != Facts.Escrow)
        {
            throw new InvalidDataException("The request is another buyer's, or for another market.");
        }

        if (wanted.Deadline <= _clock.GetUtcNow())
        {
            throw new InvalidDataException("The deadline has passed. Order with a later one.");
        }

        if (Sales.All.Count(s => s.Stage is not (SaleStage.Paid or SaleStage.Ended) && BuyerOf(s) == buyer) >= MostOpenSales)
        {
            throw new InvalidDataException($"A buyer can have {MostOpenSales} orders open. Wait for one to end, or cancel one.");
        }

        var facts = new SaleFacts { Id = request.Id(), Request = request };
        if (Sales.Add(facts))
        {
            _runner.Begin(facts.Id);
        }

        return Sales.Find(facts.Id)!;
    }

    /// <summary>Records an owner's consent.</summary>
    public SaleFacts Agree(Account owner, string sale, SignedText consent)
    {
        var said = consent.Read(MarketJson.Default.OwnerConsent, c => c.Owner);
        return Sales.Change(sale, facts =>
        {
            var others = facts.Consents.Select(c => c.ReadConsent().Owner).ToHashSet();
            bool isOwnConsent = said.Owner == owner && said.Request.Span.SequenceEqual(facts.Request.Hash());
            if (!isOwnConsent || owner == BuyerOf(facts))
            {
                throw new InvalidDataException("The consent is another owner's, or to another request.");
            }

            bool isOpen = IsOpen(facts);
            if (facts.Consents.Contains(consent) || (others.Contains(owner) && !isOpen))
            {
                return facts;
            }

            if (!isOpen)
            {
                throw new InvalidDataException("The sale has begun without this owner.");
            }

            if (!said.Fits(facts.ReadRequest()) || owner == Facts.Aggregator)
            {
                throw new InvalidDataException("The consent does not fit the request.");
            }

            if (facts.Dropped?.FirstOrDefault(d => d.Owner == owner && !d.MayReturn) is { } dropped)
            {
                throw new InvalidDataException(dropped.Reason);
            }

            var agreed = facts with
            {
                Consents = [.. ConsentsWithout(owner, facts), consent],
                Dropped = facts.Dropped?.Where(d => d.Owner != owner).ToArray(),
            };
            return WithRefusals(agreed);
        });
    }

    /// <summary>Removes an owner's consent, unless the set of owners is final. That owner then refuses the draw.</summary>
    public SaleFacts Retract(Account owner, string sale) =>
        Sales.Change(sale, facts => IsOpen(facts) ? WithRefusals(facts with { Consents = ConsentsWithout(owner, facts) }) : facts);

    /// <summary>Counts an owner's refusal of an open request, or stops counting it. Only an owner with a listing can decline.</summary>
    public void Refuse(Account owner, string sale, RefusalCause cause) => Sales.Change(sale, facts =>
        {
            if (!IsOpen(facts))
            {
                return facts;
            }

            bool isListed = Members.Tables.Any(table => table.Owner == owner);
            _refusals.GetOrAdd(sale, _ => [])[owner] = isListed ? cause : RefusalCause.None;
            return WithRefusals(facts);
        });

    /// <summary>Lets a sale start with fewer owners than ordered.</summary>
    public SaleFacts StartEarly(Account buyer, string sale) =>
        Sales.Change(sale, facts =>
            BuyerOf(facts) == buyer
                ? facts with
                {
                    StartsEarly = true,
                }
                : throw new InvalidDataException("Only its buyer can start an order.")
        );

    /// <summary>Cancels a buyer's unpaid request.</summary>
    public SaleFacts TakeBack(Account buyer, string sale) => Sales.Change(sale, facts =>
        {
            if (BuyerOf(facts) != buyer || facts.Stage != SaleStage.Asking || facts.IsClosed)
            {
                throw new InvalidDataException("Only its buyer can cancel an order, and only before it is paid for.");
            }

            return facts with
            {
                Stage = SaleStage.Ended,
                Reason = "The buyer cancelled the order.",
                Away = null,
            };
        });

    /// <summary>Records the terms for which a buyer has paid into escrow.</summary>
    public async Task<SaleFacts> OrderAsync(Account buyer, string id, OrderedSale ordered, CancellationToken stop)
    {
        var sale = Sale.Parse(ordered.Terms);
        var there = Sales.Find(id)!;
        if (sale.Terms.Request != there.Request || sale.Request.Buyer != buyer || sale.Terms.Aggregator != Facts.Aggregator)
        {
            throw new InvalidDataException("The terms are of another sale, or for another aggregator.");
        }

        if (!there.IsClosed || !sale.Terms.Consents.SequenceEqual(there.Consents))
        {
            throw new InvalidDataException("The terms name other owners than the draw.");
        }

        var number = EscrowOrder.Of(sale).Id();
        if (await Chain.Escrow.Funds.ConfirmedStageOfAsync(number, stop) == ModelMarket.Stage.None)
        {
            throw new MarketAwayException("The market's node has no confirmed payment for these terms yet.");
        }

        return Sales.Change(id, facts =>
            facts.Stage == SaleStage.Asking ? facts with { Stage = SaleStage.Ordered, Terms = ordered.Terms, Number = number } : facts
        );
    }

    /// <summary>The encrypted model, released only to its buyer after payout.</summary>
    public SaleProgress SoldTo(Account buyer, string sale) =>
        Sales.Find(sale) is { Stage: SaleStage.Paid } facts && BuyerOf(facts) == buyer
            ? Sales.ProgressOf(sale)!
            : throw new InvalidDataException("A model is released only to its buyer's account, after payment.");

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _runner.DisposeAsync();
        Chain.Dispose();
    }

    private SaleFacts WithRefusals(SaleFacts sale)
    {
        var consenting = sale.Consents.Select(consent => consent.ReadConsent().Owner);
        var causes = _refusals.GetValueOrDefault(sale.Id, []).ExceptBy(consenting, report => report.Key).ToLookup(report => report.Value);
        return sale with { PricedOut = causes[RefusalCause.Pay].Count(), Declined = causes[RefusalCause.Other].Count() };
    }

    private static bool IsOpen(SaleFacts sale) => sale is { Stage: SaleStage.Asking, IsClosed: false };

    private static SignedText[] ConsentsWithout(Account owner, SaleFacts sale) =>
        [.. sale.Consents.Where(consent => consent.ReadConsent().Owner != owner)];

    private static Account BuyerOf(SaleFacts sale) => sale.ReadRequest().Buyer;
}
