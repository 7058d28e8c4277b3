using System.Numerics;

namespace DemoFl.Market.Tests;

/// <summary>The first contract, which still holds the money of stored sales.</summary>
public sealed class ModelMarketTests : IAsyncLifetime, IDisposable
{
    private static readonly BigInteger Unit = BigInteger.Pow(10, 18);
    private static readonly BigInteger Any = BigInteger.Pow(2, 200);

    private readonly StoppedClock _clock = new();
    private readonly LocalChain _chain;
    private readonly Wallet _buyer,
        _aggregator,
        _stranger;
    private readonly Wallet[] _trainers,
        _validators;
    private ModelMarket _market = null!;
    private int _orders;

    public ModelMarketTests()
    {
        _chain = new LocalChain(_clock);
        _buyer = New();
        _aggregator = New();
        _stranger = New();
        _trainers = [New(), New()];
        _validators = [New()];

        Wallet New() => new(_chain, AccountKey.Create());
    }

    private IEnumerable<Wallet> All => [_buyer, _aggregator, _stranger, .. _trainers, .. _validators];

    public async ValueTask InitializeAsync()
    {
        _market = await ModelMarket.CreateAsync(_stranger, default);
        _chain.Grant(_buyer.Account, 10 * Unit);
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        foreach (var wallet in All)
        {
            wallet.Dispose();
        }

        _chain.Dispose();
    }

    [Fact]
    public async Task Fetch_WhatIsOwed_MovesItOnce()
    {
        await FinishAsync(await StartedAsync(), 1000, 500, [800, 600]);
        await _market.FetchAsync(_validators[0], default);
        Assert.Equal(Unit, await _chain.BalanceOfAsync(_validators[0].Account, default));
        await RefusedAsync("You are owed nothing.", () => _market.FetchAsync(_validators[0], default));
        await RefusedAsync("You are owed nothing.", () => _market.FetchAsync(_stranger, default));
    }

    /// <summary>
    /// DeltaML's contract could be drained, paid twice and finished by any account, and any account could become the aggregator.
    /// </summary>
    [Fact]
    public async Task Market_WhateverDeltamlAllowed_IsRefused()
    {
        BigInteger model = await StartedAsync(),
            other = await StartedAsync();
        await RefusedAsync("Only the aggregator and validators finish a model.", () =>
            _market.FinishAsync(_stranger, model, 1000, 500, [1, 1], default)
        );
        await RefusedAsync("Only the aggregator and validators finish a model.", () =>
            _market.FinishAsync(_trainers[0], model, 1000, 500, [1000, 1], default)
        );
        await RefusedAsync("Only the aggregator tells errors.", () => _market.CheckAsync(_trainers[0], model, 10, 1, default));
        await RefusedAsync("The deadline is not over.", () => _market.GiveBackAsync(_buyer, model, default));
        await FinishAsync(model, 1000, 500, [800, 600]);
        await RefusedAsync("The model is not being trained.", () =>
            _market.FinishAsync(_aggregator, model, 1000, 500, [800, 600], default)
        );
        await RefusedAsync("There is nothing to give back.", () => _market.GiveBackAsync(_buyer, model, default));

        // The other model's escrow is untouched.
        Assert.Equal(ModelMarket.Stage.Training, await _market.StageOfAsync(other, default));
        Assert.Equal(10 * Unit, await _market.MoneyAsync(default));
    }

    [Fact]
    public async Task GiveBack_AfterTheDeadline_ReturnsEverything()
    {
        BigInteger model = await StartedAsync();
        _clock.Now += TimeSpan.FromDays(2);
        await _market.GiveBackAsync(_stranger, model, default);
        await _market.FetchAsync(_buyer, default);
        Assert.Equal(10 * Unit, await _chain.BalanceOfAsync(_buyer.Account, default));
        await RefusedAsync("There is nothing to give back.", () => _market.GiveBackAsync(_buyer, model, default));
    }

    /// <summary>Any call sequence conserves money and keeps the contract solvent.</summary>
    [Slow]
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Market_AnySequenceOfCalls_ConservesMoney(int seed)
    {
        var calls = new RandomCalls(seed, _market, _buyer, _aggregator, _stranger, _trainers, _validators, Offer);
        bool IsEnough() => calls.Refused > 100 && calls.Paid > 0;
        for (int sequence = 0; sequence < 12 && (Effort.IsExhaustive || !IsEnough()); sequence++)
        {
            await calls.RunAsync(40);
        }

        Assert.True(IsEnough(), $"{calls.Refused} were refused and {calls.Paid} models paid: the sequences try too little.");
    }

    private static async Task RefusedAsync(string reason, Func<Task> call) =>
        Assert.Equal(reason, (await Assert.ThrowsAsync<ContractRefusalException>(call)).Message);

    private ModelOffer Offer() =>
        new(
            System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(++_orders)),
            _aggregator.Account,
            [.. _trainers.Select(t => t.Account)],
            [.. _validators.Select(v => v.Account)],
            2000,
            1000,
            _clock.Now + TimeSpan.FromDays(1),
            Any
        );

    private async Task<BigInteger> StartedAsync()
    {
        var offer = Offer();
        BigInteger model = await _market.OrderAsync(_buyer, 5 * Unit, offer, default);
        foreach (var owner in _trainers.Concat(_validators))
        {
            await _market.AcceptAsync(owner, model, offer.Terms, offer.Terms, default);
        }

        return model;
    }

    private async Task FinishAsync(BigInteger model, int first, int last, BigInteger[] others)
    {
        foreach (var who in _validators.Append(_aggregator))
        {
            await _market.FinishAsync(who, model, first, last, others, default);
        }
    }

    private sealed class StoppedClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
