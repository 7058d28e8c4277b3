using System.Collections.Concurrent;
using System.Numerics;
using System.Text.Json;
using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>A member's buyer role: places orders and decrypts. Thread-safe.</summary>
internal sealed class BuyerSide
{
    private readonly MemberContext _links;
    private readonly ConcurrentDictionary<string, OwnOrder> _orders;
    private readonly ConcurrentDictionary<string, Lazy<SaleBuyer>> _parts = [];
    private readonly HashSet<string> _settled = [];

    /// <exception cref="InvalidDataException">A file of the folder is damaged.</exception>
    public BuyerSide(MemberContext links)
    {
        _links = links;
        _orders = new ConcurrentDictionary<string, OwnOrder>(links.Folder.Orders.ToDictionary(o => o.Sale));
    }

    /// <summary>Permutes the consenting owners before roles are assigned; null for the verifiable draw.</summary>
    public Action<Span<Account>>? DrawRoles { get; set; }

    /// <summary>Generates an order's Paillier key.</summary>
    public Func<PaillierKey> CreateKey { get; set; } = () => PaillierKey.Create();

    /// <summary>This member's order for a sale; null for another buyer's sale.</summary>
    public OwnOrder? Find(string sale) => _orders.GetValueOrDefault(sale);

    /// <summary>Orders a model. Key generation takes a few seconds.</summary>
    /// <exception cref="InvalidDataException">The order is invalid, or the market rejects it.</exception>
    public async Task<string> OrderAsync(ModelRequest draft, IReadOnlyList<string> ownersDifferIn, CancellationToken stop)
    {
        draft = draft.Renewed(_links.Escrow.Address) with
        {
            Market = _links.Contract.Contract,
            Buyer = _links.Account,
            BuyerName = _links.Name,
            BuyerAssignsRoles = DrawRoles is not null,
        };
        draft.Check();
        BigInteger there = await _links.Wallet.Chain.BalanceOfAsync(_links.Account, stop);
        if (there < draft.Money)
        {
            throw new InvalidDataException(
                FormattableString.Invariant($"The model costs {Units(draft.Money)}, and you have {Units(there)}.")
            );
        }

        var key = await Task.Run(CreateKey, stop);
        draft = draft with { Key = key.Public.N, KeyProof = key.ProveModulus() };
        draft.Check();
        var request = SignedText.Of(draft, MarketJson.Default.ModelRequest, _links.Key);
        var order = new OwnOrder(request.Id(), request, null, BuyerMemory.None, null)
        {
            Listings = await ListingsAsync(draft.Columns(), stop),
            OwnersDifferIn = ownersDifferIn,
        };
        _links.Folder.KeepKey(order.Sale, key);
        _links.Folder.Keep(order);
        _orders[order.Sale] = order;
        await _links.Client.AskAsync(request, stop);
        return order.Sale;

        static double Units(BigInteger money) => Math.Round((double)money / (double)MarketSettings.Unit, 4);
    }

    /// <summary>Starts the sale with the owners who have consented so far.</summary>
    /// <exception cref="InvalidDataException">Too few owners have consented.</exception>
    public Task BeginAsync(KnownSale sale, CancellationToken stop)
    {
        if (sale.Facts.Consents.Count < ModelRequest.FewestOwners)
        {
            throw new InvalidDataException(
                $"At least {ModelRequest.FewestOwners} owners are needed: two trainers and one validator. {sale.Facts.Consents.Count} have agreed."
            );
        }

        return _links.Client.BeginAsync(sale.Id, stop);
    }

    /// <summary>Handles a sale update: decrypts the model after payout.</summary>
    public async Task ReactAsync(KnownSale sale, CancellationToken stop)
    {
        if (Find(sale.Id) is { Weights: null } && sale is { Facts.Stage: SaleStage.Paid, Agreed: { } terms })
        {
            var model = await _links.Client.ModelAsync(sale.Id, stop);
            var means = terms.Request.HasGuarantees ? await _links.Client.MeansAsync(sale.Id, stop) : null;
            var buyer = PartIn(sale.Id, terms);
            if (means is not null && !buyer.IsDelivery(model, means))
            {
                throw new InvalidDataException("The market delivered another model than the one that was paid for. Tell its operator.");
            }

            Change(sale.Id, o => o with { Weights = buyer.Open(model), Means = means is null ? null : buyer.Open(means) });
        }
    }

    /// <summary>The open orders that the market lacks.</summary>
    /// <param name="listed">All of the market's sales.</param>
    /// <param name="known">The member's, which may have ended before the market lost them.</param>
    public IEnumerable<OwnOrder> Unsent(IEnumerable<SaleFacts> listed, KnownSales known)
    {
        var unpaid = _orders.Values.Where(order => order.Ordered is null && known.Find(order.Sale) is null or { IsOpen: true });
        return unpaid.ExceptBy(listed.Select(sale => sale.Id), order => order.Sale);
    }

    /// <summary>
    /// Claims a refund that the server has not made: it ended the sale before the payment arrived, or it is down at the deadline. Must
    /// not run concurrently.
    /// </summary>
    public async Task ReclaimAsync(KnownSale sale, DateTimeOffset now, CancellationToken stop)
    {
        bool isOverdue = now > sale.Request.Deadline;
        bool endedUnpaid = sale.Facts is { Stage: SaleStage.Ended, Number.IsZero: true };
        bool mayNeedRefund = (isOverdue || endedUnpaid) && !_settled.Contains(sale.Id);
        if (!mayNeedRefund || Find(sale.Id) is not { Ordered.Terms: var terms, Weights: null })
        {
            return;
        }

        var contract = _links.FundsOf(sale.Request);
        var id = await contract.NumberOfAsync(Sale.Parse(terms), stop);
        var stage = await contract.StageOfAsync(id, stop);
        if (stage is ModelMarket.Stage.Offered or ModelMarket.Stage.Training)
        {
            await contract.GiveBackAsync(_links.Wallet, id, stop);
        }

        // Until the deadline, a payment may still be pending.
        if (isOverdue || stage != ModelMarket.Stage.None)
        {
            await _links.WithdrawAsync(contract, stop);
            _settled.Add(sale.Id);
        }
    }

    /// <summary>Handles a request of the server.</summary>
    public async Task<SaleAnswer> AnswerAsync(KnownSale sale, SaleQuestion question, CancellationToken stop)
    {
        switch (Find(sale.Id) is not null ? question : null)
        {
            case ReadyQuestion:
                _ = _links.Folder.KeyOf(sale.Id);
                return await _links.Wallet.CanPayAsync(sale.Request.Money, ModelEscrow.GasFor(sale.Request.Owners), stop)
                    ? new DoneAnswer()
                    : new RefusalAnswer("Its balance does not cover the price and the transaction fees.");
            case PayQuestion pay:
                await PayAsync(sale, pay.Consents, pay.Secrets, stop);
                return new DoneAnswer();
            default:
                return Decrypt(sale, question);
        }
    }

    private SaleAnswer Decrypt(KnownSale sale, SaleQuestion question)
    {
        if (Find(sale.Id) is not { } order || sale.Agreed is not { } terms || order.Ordered?.Terms != terms.Text)
        {
            return new RefusalAnswer("This member did not place this order.");
        }

        return question switch
        {
            OpenQuestion open => PartIn(sale.Id, terms).Answer(open),
            SumQuestion sum => PartIn(sale.Id, terms).Answer(sum),
            ConfirmQuestion confirm => PartIn(sale.Id, terms).Answer(confirm),
            _ => new RefusalAnswer("The request does not apply to a buyer."),
        };
    }

    private async Task PayAsync(KnownSale sale, IReadOnlyList<SignedText> consents, IReadOnlyList<string> secrets, CancellationToken stop)
    {
        var order = Find(sale.Id)!;
        if (order.Ordered is null)
        {
            // Persist before paying: after a crash the same terms are resubmitted, and the contract charges for them only once.
            string text = TermsOf(sale, consents, secrets);
            var terms = Sale.Parse(text);

            // An owner may have listed its dataset after the order.
            var listings = (order.Listings ?? []).UnionBy(await ListingsAsync(sale.Columns, stop), listing => listing.Owner);
            var ofParticipants = new OfferedColumns(listings.Where(listing => terms.Consents.ContainsKey(listing.Owner)));
            if (new ColumnDifferences(ofParticipants, sale.Columns, order.OwnersDifferIn ?? []).RefusalOfUnits is { } refusal)
            {
                throw new SaleFailedException(refusal);
            }

            order = Change(sale.Id, o => o with { Ordered = o.Ordered ?? new OrderedSale(text), Listings = [.. listings] });
        }

        var ordered = Sale.Parse(order.Ordered!.Terms);
        await _links.EscrowOf(ordered.Request).OrderAsync(_links.Wallet, EscrowOrder.Of(ordered), stop);
        await _links.Client.OrderAsync(sale.Id, order.Ordered, stop);
    }

    private async Task<SharedTable[]> ListingsAsync(ModelColumns columns, CancellationToken stop) =>
        [.. new OfferedColumns(await _links.Client.TablesAsync(stop)).TablesFor(columns).Where(t => t.Owner != _links.Account)];

    /// <summary>Assigns the roles and serialises the terms.</summary>
    private string TermsOf(KnownSale sale, IReadOnlyList<SignedText> consents, IReadOnlyList<string> secrets)
    {
        Account[] owners = [.. consents.Select(c => c.Read(MarketJson.Default.OwnerConsent, o => o.Owner).Owner)];
        if (sale.Request.BuyerAssignsRoles)
        {
            DrawRoles?.Invoke(owners);
        }
        else
        {
            owners = RoleDraw.Shuffle(owners, secrets);
        }

        int validators = (sale.Request with { Owners = owners.Length }).Validators;
        var terms = new SaleTerms(
            sale.Facts.Request,
            consents,
            _links.Client.Facts!.Aggregator,
            owners[validators..],
            owners[..validators]
        );
        return JsonSerializer.Serialize(terms with { Draw = secrets }, MarketJson.Default.SaleTerms);
    }

    private SaleBuyer PartIn(string sale, Sale terms)
    {
        return _parts.GetOrAdd(sale, _ => new Lazy<SaleBuyer>(Create)).Value;

        SaleBuyer Create() => new(terms, _links.Key, _links.Folder.KeyOf(sale), Find(sale)!.Memory, Keep);
        void Keep(BuyerMemory memory) => Change(sale, order => order with { Memory = memory });
    }

    private OwnOrder Change(string sale, Func<OwnOrder, OwnOrder> change)
    {
        lock (_orders)
        {
            var changed = change(_orders[sale]);
            _links.Folder.Keep(changed);
            return _orders[sale] = changed;
        }
    }
}
