using System.Numerics;
using Stage = DemoFl.Market.ModelMarket.Stage;

namespace DemoFl.Market.Tests;

public sealed class ModelEscrowTests(MarketKey made) : IClassFixture<MarketKey>, IAsyncLifetime, IDisposable
{
    private readonly AccountKey[] _keys = [.. Enumerable.Range(0, 8).Select(_ => AccountKey.Create())];
    private readonly ShiftedClock _clock = new();
    private LocalChain _chain = null!;
    private Wallet[] _wallets = [];
    private ModelEscrow _escrow = null!;

    private Wallet Buyer => _wallets[0];

    private Wallet Aggregator => _wallets[1];

    public async ValueTask InitializeAsync()
    {
        _chain = new LocalChain(_clock);
        _wallets = [.. _keys.Select(key => new Wallet(_chain, key))];
        Array.ForEach(_keys, key => _chain.Grant(key.Account, BigInteger.Pow(10, 30)));
        _escrow = await ModelEscrow.CreateAsync(Aggregator, default);
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        Array.ForEach(_wallets, wallet => wallet.Dispose());
        _chain.Dispose();
    }

    /// <summary>A property over random terms, least pays and results. DEMOFL_ESCROW_CASES sets the number of cases.</summary>
    [Slow]
    [Fact]
    public async Task Settle_AnyTerms_ReleasesTheModelOnlyIfEveryOwnerGotWhatItAgreedTo()
    {
        int cases = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_ESCROW_CASES"), out int asked) ? asked : 24;
        var random = new Random(1);
        var draft = DiabetesOwners.Request(DiabetesOwners.Columns(), 2);
        var outcomes = new HashSet<Stage>();
        long Error() => random.GetItems([0, long.MaxValue, random.Next(), random.Next(), random.Next(), random.Next()], 1)[0];
        for (int i = 0; i < cases; i++)
        {
            var sale = RandomSale(draft, random);
            var order = EscrowOrder.Of(sale);
            var found = new Findings(Error(), Error(), [.. sale.Terms.Trainers.Select(_ => Error())]);
            await SettleAsync(order, found);

            var stage = await _escrow.Funds.StageOfAsync(order.Id(), default);
            BigInteger[] earned = await EarnedAsync(order);
            outcomes.Add(stage);
            Assert.Equal(sale.UsuallyOff(found.Last) > sale.Request.LargestError ? Stage.Withheld : Stage.Paid, stage);
            Assert.All(order.Owners.Zip(earned), owner =>
            {
                Assert.True(owner.Second >= sale.Consents[owner.First].LeastPay, $"Case {i}: below the least pay.");
                Assert.True(owner.Second >= sale.Request.MinimumReward, $"Case {i}: below the minimum reward.");
            });
            Assert.Equal(order.Money, earned.Aggregate(BigInteger.Add));
            Assert.InRange(order.CostAt(found.First, found.Last) - (order.Money - earned[^1]), 0, order.Trainers);
        }

        Assert.Equal([Stage.Paid, Stage.Withheld], outcomes.Order());
    }

    /// <summary>Halving the baseline's error earns half of the 2,000 that are not guaranteed.</summary>
    [Theory]
    [InlineData(500, 800, 600, new[] { 1000, 1500, 1000, 500, 1000 })]
    [InlineData(500, 400, 500, new[] { 750, 1750, 1000, 500, 1000 })]
    [InlineData(501, 800, 600, new[] { 250, 250, 250, 250, 4000 })]
    public async Task Settle_PaysGuaranteesAndABonusByContribution(long best, long withoutFirst, long withoutSecond, int[] expected)
    {
        var order = Order();
        await SettleAsync(order, new Findings(1000, best, [withoutFirst, withoutSecond]));
        Assert.Equal(expected, (await EarnedAsync(order)).Select(money => (int)money));
    }

    [Fact]
    public async Task Order_OtherSenderOrParameters_NeitherPassesForNorBlocksTheAgreedOne()
    {
        var agreed = Order();
        EscrowOrder[] others =
        [
            agreed with
            {
                Buyer = _keys[7].Account,
            },
            agreed with
            {
                Money = 4999,
            },
            agreed with
            {
                Aggregator = _keys[7].Account,
            },
            agreed with
            {
                Owners = [.. agreed.Owners.Reverse()],
            },
            agreed with
            {
                Guaranteed = [250, 250, 1000],
            },
            agreed with
            {
                Trainers = 1,
            },
            agreed with
            {
                Minimum = 0,
            },
            agreed with
            {
                Fee = 501,
            },
            agreed with
            {
                Deadline = agreed.Deadline.AddSeconds(-1),
            },
            agreed with
            {
                LargestError = 1,
            },
        ];
        await Task.WhenAll(others.Select(other => _escrow.OrderAsync(WalletOf(other.Buyer), other, default)));
        await RefusedAsync("no open order", () => _escrow.AcceptAsync(_wallets[2], agreed.Id(), default));
        await RefusedAsync("does not cover", () => _escrow.OrderAsync(Buyer, agreed with { Money = 2999 }, default));

        BigInteger before = await _escrow.Funds.MoneyAsync(default);
        await _escrow.OrderAsync(Buyer, agreed, default);
        await StartAsync(agreed);
        Assert.Equal(before + agreed.Money, await _escrow.Funds.MoneyAsync(default));
    }

    [Fact]
    public async Task Calls_OutOfTurnOrByAnotherRole_AreRefused()
    {
        var order = Order();
        var found = new Findings(1000, 500, [800, 600]);
        var id = order.Id();
        var validator = _wallets[4];
        var stranger = _wallets[7];
        await _escrow.OrderAsync(Buyer, order, default);
        await Task.WhenAll(order.Owners.Select(_ => _escrow.AcceptAsync(validator, id, default)));
        await RefusedAsync("after all have accepted", () => _escrow.ReportAsync(validator, id, found, default));
        await RefusedAsync("Only the order's owners", () => _escrow.AcceptAsync(stranger, id, default));
        await StartAsync(order);
        await _escrow.ReportAsync(validator, id, found, default);
        await RefusedAsync("has not reported", () => _escrow.SettleAsync(Aggregator, id, found with { Last = 1 }, default));
        await RefusedAsync("Only the aggregator", () => _escrow.SettleAsync(Buyer, id, found, default));
        await RefusedAsync("has not passed", () => _escrow.Funds.GiveBackAsync(Buyer, id, default));

        _clock.Shift = TimeSpan.FromDays(2);
        await RefusedAsync("has passed", () => _escrow.SettleAsync(Aggregator, id, found, default));
        await _escrow.Funds.GiveBackAsync(stranger, id, default);
        await RefusedAsync("no open order", () => _escrow.Funds.GiveBackAsync(Aggregator, id, default));
        Assert.Equal(order.Money, await _escrow.Funds.OwedToAsync(Buyer.Account, default));
    }

    private static async Task RefusedAsync(string reason, Func<Task> call) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<ContractRefusalException>(call)).Message, StringComparison.Ordinal);

    private Sale RandomSale(ModelRequest draft, Random random)
    {
        int fee = random.Next(ModelRequest.Whole);
        var request = draft with
        {
            Buyer = Buyer.Account,
            Escrow = _escrow.Address,
            Key = made.Key.Public.N,
            Money = random.Next(1, 1000) * BigInteger.Pow(10, random.Next(20)),
            Owners = random.Next(3, 7),
            AggregatorPart = fee,
            ValidatorsPart = random.Next(ModelRequest.Whole - fee),
            MinimumPart = random.Next(ModelRequest.Whole) >> random.Next(8),
            LargestError = random.Next(2) == 0 ? null : random.Next(1, 150),
        };

        // The sale may start early, and half of the owners ask for the most that the request allows.
        var owners = _keys[2..].Take(random.Next(3, request.Owners + 1));
        var floors = owners.Select(key => (key, request.LargestGuarantee * Math.Min(100, random.Next(200)) / 100));
        return SignedTerms.Of(request, _keys[0], Aggregator.Account, [.. floors]);
    }

    private EscrowOrder Order()
    {
        Account[] owners = [.. _keys[2..5].Select(key => key.Account)];
        var deadline = _clock.GetUtcNow().AddDays(1);
        return new(
            Buyer.Account,
            5000,
            new byte[32],
            Aggregator.Account,
            owners,
            [250, 1250, 1000],
            2,
            250,
            500,
            deadline,
            LargestError: 500
        );
    }

    private Wallet WalletOf(Account account) => _wallets.Single(wallet => wallet.Account == account);

    private async Task StartAsync(EscrowOrder order)
    {
        await _escrow.OrderAsync(Buyer, order, default);
        await Task.WhenAll(order.Owners.Select(owner => _escrow.AcceptAsync(WalletOf(owner), order.Id(), default)));
    }

    private async Task SettleAsync(EscrowOrder order, Findings found)
    {
        await StartAsync(order);
        await Task.WhenAll(order.Owners.Skip(order.Trainers).Select(v => _escrow.ReportAsync(WalletOf(v), order.Id(), found, default)));
        await _escrow.SettleAsync(Aggregator, order.Id(), found, default);
    }

    /// <summary>The owners' payouts, then the aggregator's and the buyer's.</summary>
    private Task<BigInteger[]> EarnedAsync(EscrowOrder order) =>
        Task.WhenAll(order.Owners.Concat([order.Aggregator, order.Buyer]).Select(a => _escrow.Funds.EarnedAsync(order.Id(), a, default)));

    private sealed class ShiftedClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
