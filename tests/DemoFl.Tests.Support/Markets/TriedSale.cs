using System.Numerics;
using System.Text.Json;

namespace DemoFl.Market;

/// <summary>An in-process sale. Each party holds only its own state and is reached by method calls.</summary>
internal sealed class TriedSale : ISaleParties, IDisposable
{
    public static readonly BigInteger Money = 5_000_000;

    private readonly Dictionary<Account, (AccountKey Key, PreparedRows Rows)> _owners;
    private readonly Dictionary<Account, Wallet> _wallets;
    private readonly Dictionary<Account, SigningTrainer> _trainers = [];
    private readonly Dictionary<Account, SaleValidator> _validators = [];
    private readonly AccountKey _buyer = AccountKey.Create(),
        _aggregator = AccountKey.Create();
    private readonly PaillierKey _secret;
    private BuyerMemory _remembered = BuyerMemory.None;

    private TriedSale(
        PaillierKey secret,
        ModelRequest request,
        PreparedRows[] rows,
        LocalChain chain,
        ModelMarket market,
        Dictionary<Account, (AccountKey, PreparedRows)> owners
    )
    {
        _secret = secret;
        _owners = owners;
        Chain = chain;
        Market = market;
        _wallets = owners
            .Values.Select(o => o.Item1)
            .Append(_buyer)
            .Append(_aggregator)
            .ToDictionary(k => k.Account, k => new Wallet(chain, k));
        var asked = SignedText.Of(
            request with
            {
                Market = market.Contract,
                Escrow = market.Contract,
                BuyerAssignsRoles = true,
                Buyer = _buyer.Account,
                Key = secret.Public.N,
                Owners = rows.Length,
            },
            MarketJson.Default.ModelRequest,
            _buyer
        );
        SignedText[] consents =
        [
            .. owners.Values.Select(
                (o, i) =>
                    SignedText.Of(
                        OwnerConsent.Of(asked, o.Item1.Account, $"owner {i}", new byte[32], o.Item2) with
                        {
                            Draw = RoleDraw.CommitmentTo($"{i}"),
                        },
                        MarketJson.Default.OwnerConsent,
                        o.Item1
                    )
            ),
        ];
        Account[] accounts = [.. owners.Keys];
        int validators = (request with { Owners = rows.Length }).Validators;
        Sale = Sale.Parse(
            JsonSerializer.Serialize(
                new SaleTerms(asked, consents, _aggregator.Account, accounts[..^validators], accounts[^validators..])
                {
                    Draw = [.. accounts.Select((_, i) => $"{i}")],
                },
                MarketJson.Default.SaleTerms
            )
        );
        Buyer = NewBuyer();
        Progress = SaleProgress.From(new ModelLineage(Sale).Start, Sale.Models);
    }

    public LocalChain Chain { get; }

    public ModelMarket Market { get; }

    public ModelEscrow Escrow => new(Chain, Market.Contract);

    public Sale Sale { get; }

    public SaleBuyer Buyer { get; private set; }

    /// <summary>The aggregator's last saved progress.</summary>
    public SaleProgress Progress { get; private set; }

    /// <summary>The model's number in the contract.</summary>
    public BigInteger Number { get; private set; }

    /// <summary>Intercepts every request and may answer for its recipient.</summary>
    public Func<Account, SaleQuestion, SaleAnswer?> Overhear { get; set; } = (_, _) => null;

    public static async Task<TriedSale> OpenAsync(PaillierKey secret, ModelRequest request, params PreparedRows[] rows)
    {
        var chain = new LocalChain(TimeProvider.System);
        using var creator = new Wallet(chain, AccountKey.Create());
        var market = (await ModelEscrow.CreateAsync(creator, default)).Funds;
        var owners = rows.Select(r => (Key: AccountKey.Create(), Rows: r)).ToDictionary(o => o.Key.Account);
        var sale = new TriedSale(secret, request, rows, chain, market, owners);
        chain.Grant(sale._buyer.Account, Money);
        sale.Number = EscrowOrder.Of(sale.Sale).Id();
        await sale.Escrow.OrderAsync(sale._wallets[sale._buyer.Account], EscrowOrder.Of(sale.Sale), default);
        await Task.WhenAll(owners.Keys.Select(owner => sale.Escrow.AcceptAsync(sale._wallets[owner], sale.Number, default)));
        return sale;
    }

    /// <summary>Resumes training from the saved progress, then pays.</summary>
    public async Task<Findings> RunAsync(CancellationToken stop = default)
    {
        var aggregator = _wallets[_aggregator.Account];
        var course = new SaleCourse(Sale, this, Progress, progress => Progress = progress);
        var (found, signature) = await course.RunAsync(stop);
        foreach (var validator in Sale.Terms.Validators)
        {
            Assert(_validators[validator].Agrees(new ConfirmQuestion(found, signature)));
            await Escrow.ReportAsync(_wallets[validator], Number, found, stop);
        }

        await Escrow.SettleAsync(aggregator, Number, found, stop);
        Assert(await Market.StageOfAsync(Number, stop) == ModelMarket.Stage.Paid);
        return found;
    }

    public AccountKey KeyOf(Account owner) => _owners[owner].Key;

    public IReadOnlyList<double> Weights() => Buyer.Open(Progress.Sold[0]);

    /// <summary>Each trainer's earnings, in millionths of the total.</summary>
    public async Task<double[]> PayAsync() =>
        [
            .. await Task.WhenAll(
                Sale.Terms.Trainers.Select(async t => (double)await Market.EarnedAsync(Number, t, default) / (double)Money)
            ),
        ];

    /// <summary>Restarts all parties except the aggregator from their persistent state.</summary>
    public void Restart()
    {
        _trainers.Clear();
        _validators.Clear();
        Buyer = NewBuyer();
    }

    public Task<SaleAnswer> AskAsync(Account who, SaleQuestion question, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();

        // Round-trip through JSON, as on the wire.
        question = JsonSerializer.Deserialize(
            JsonSerializer.Serialize(question, MarketJson.Default.SaleQuestion),
            MarketJson.Default.SaleQuestion
        )!;
        var answer = Overhear(who, question)
            ?? question switch
            {
                TrainQuestion train => Of(_trainers, who, o => new SigningTrainer(Sale, o.Key, o.Rows)).Answer(train),
                AttestQuestion step => Of(_trainers, who, o => new SigningTrainer(Sale, o.Key, o.Rows)).Answer(step),
                ErrorsQuestion errors => Of(_validators, who, o => new SaleValidator(Sale, o.Key, o.Rows)).Answer(errors),
                CompleteQuestion complete => Of(_validators, who, o => new SaleValidator(Sale, o.Key, o.Rows)).Answer(complete),
                OpenQuestion open => Buyer.Answer(open),
                SumQuestion sum => Buyer.Answer(sum),
                ConfirmQuestion confirm => Buyer.Answer(confirm),
                _ => throw new InvalidOperationException($"Nobody answers {question}."),
            };
        return Task.FromResult(
            JsonSerializer.Deserialize(JsonSerializer.Serialize(answer, MarketJson.Default.SaleAnswer), MarketJson.Default.SaleAnswer)!
        );
    }

    public void Dispose()
    {
        foreach (var wallet in _wallets.Values)
        {
            wallet.Dispose();
        }

        Chain.Dispose();
    }

    private static void Assert(bool isRight)
    {
        if (!isRight)
        {
            throw new InvalidOperationException("The sale did not end as it should.");
        }
    }

    private SaleBuyer NewBuyer() => new(Sale, _buyer, _secret, _remembered, memory => _remembered = memory);

    private T Of<T>(Dictionary<Account, T> there, Account who, Func<(AccountKey Key, PreparedRows Rows), T> make)
    {
        lock (there)
        {
            return there.TryGetValue(who, out var party) ? party : there[who] = make(_owners[who]);
        }
    }
}
