using System.Numerics;

namespace DemoFl.Market.Tests;

/// <summary>Replicas that apply the same log have the same balances, whichever one receives a transaction.</summary>
public sealed class AgreedChainTests : IDisposable
{
    private static readonly BigInteger Unit = BigInteger.Pow(10, 18);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly List<byte[]> _lines = [];
    private readonly AgreedChain[] _chains;

    public AgreedChainTests() => _chains = [.. Enumerable.Range(0, 3).Select(_ => new AgreedChain(TimeProvider.System, AppendAsync))];

    [Fact]
    public async Task Market_OnSeveralChains_IsTheSameOnAll()
    {
        AccountKey buyer = AccountKey.Create(),
            other = AccountKey.Create();
        using Wallet here = new(_chains[0], buyer),
            there = new(_chains[1], other);
        await _chains[2].GrantAsync(buyer.Account, 3 * Unit, default);
        var market = await ModelMarket.CreateAsync(there, default);
        Assert.All(_chains, c => Assert.Equal(market.Contract, c.FirstContract));
        var offer = new ModelOffer(
            System.Security.Cryptography.RandomNumberGenerator.GetBytes(32),
            other.Account,
            [AccountKey.Create().Account],
            [AccountKey.Create().Account],
            2000,
            1000,
            DateTimeOffset.UtcNow.AddDays(1),
            Unit
        );
        BigInteger model = await new ModelMarket(_chains[0], market.Contract).OrderAsync(here, Unit, offer, default);
        foreach (var chain in _chains)
        {
            Assert.Equal(
                (Unit, 2 * Unit),
                (await chain.BalanceOfAsync(market.Contract, default), await chain.BalanceOfAsync(buyer.Account, default))
            );
            Assert.Equal(ModelMarket.Stage.Offered, await new ModelMarket(chain, market.Contract).StageOfAsync(model, default));
        }

        // A reverted transaction is not logged.
        int lines = _lines.Count;
        await Assert.ThrowsAsync<ContractRefusalException>(() => market.FetchAsync(there, default));
        Assert.Equal(lines, _lines.Count);

        // A new or restarted replica reaches the same state by replay.
        using var late = new AgreedChain(TimeProvider.System, AppendAsync);
        _lines.ForEach(l => late.Hear(l));
        Assert.Equal(Unit, await late.BalanceOfAsync(market.Contract, default));
    }

    public void Dispose()
    {
        Array.ForEach(_chains, c => c.Dispose());
        _turn.Dispose();
    }

    private async Task AppendAsync(ReadOnlyMemory<byte> line, CancellationToken stop)
    {
        await _turn.WaitAsync(stop);
        _lines.Add(line.ToArray());
        Array.ForEach(_chains, c => c.Hear(line));
        _turn.Release();
    }
}
