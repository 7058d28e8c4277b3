using System.Numerics;

namespace DemoFl.Market.Tests;

/// <summary>
/// Random contract calls from random accounts. Checks that money is conserved after each, and that the contract is solvent at the end.
/// </summary>
internal sealed class RandomCalls(
    int seed,
    ModelMarket market,
    Wallet buyer,
    Wallet aggregator,
    Wallet stranger,
    Wallet[] trainers,
    Wallet[] validators,
    Func<ModelOffer> offer
)
{
    private readonly Random _random = new(seed);
    private readonly Wallet[] _all = [buyer, aggregator, stranger, .. trainers, .. validators];
    private BigInteger _money;

    public int Refused { get; private set; }

    public int Paid { get; private set; }

    /// <summary>Orders a model, then makes random calls about it and earlier ones.</summary>
    public async Task RunAsync(int calls)
    {
        _money = _money.IsZero ? await SumAsync() : _money;
        var asked = offer();
        BigInteger model = await market.OrderAsync(buyer, _random.Next(1, 1000), asked, default);
        foreach (var owner in trainers.Concat(validators).Where(_ => _random.Next(8) > 0))
        {
            await market.AcceptAsync(owner, model, asked.Terms, asked.Terms, default);
        }

        for (int i = 0; i < calls; i++)
        {
            // Usually target this model, sometimes another.
            BigInteger about = _random.Next(8) == 0 ? _random.Next(0, (int)model + 2) : model;
            var who = _all[_random.Next(_all.Length)];
            try
            {
                await (
                    _random.Next(8) switch
                    {
                        < 2 => market.AcceptAsync(who, about, asked.Terms, asked.Terms, default),
                        2 or 3 or 4 => market.FinishAsync(who, about, 1000, 500, [508, 498], default),
                        5 => market.FinishAsync(who, about, 1000, _random.Next(1200), [_random.Next(1200), _random.Next(1200)], default),
                        6 => _random.Next(10) == 0
                            ? market.GiveBackAsync(who, about, default)
                            : market.CheckAsync(who, about, 1, 1, default),
                        _ => market.FetchAsync(who, default),
                    }
                );
            }
            catch (ContractRefusalException)
            {
                Refused++;
            }

            if (await SumAsync() != _money)
            {
                throw new InvalidOperationException(
                    $"Seed {seed}: money came from nowhere or went there, in call {i} about model {about}."
                );
            }
        }

        if (await OwedAsync() > await market.MoneyAsync(default))
        {
            throw new InvalidOperationException($"Seed {seed}: more is owed than there is, after model {model}.");
        }

        Paid += await market.StageOfAsync(model, default) == ModelMarket.Stage.Paid ? 1 : 0;
    }

    private async Task<BigInteger> SumAsync() =>
        (await Task.WhenAll(_all.Select(w => w.Chain.BalanceOfAsync(w.Account, default)))).Aggregate(
            await market.MoneyAsync(default),
            (a, b) => a + b
        );

    private async Task<BigInteger> OwedAsync() =>
        (await Task.WhenAll(_all.Select(w => market.OwedToAsync(w.Account, default)))).Aggregate((a, b) => a + b);
}
