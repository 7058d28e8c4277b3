using System.Diagnostics;
using System.Numerics;
using System.Security.Cryptography;
using DemoFl.Market;

namespace DemoFl.Measurements.Bench.Market;

/// <summary>Fuzzes the market contract with 10,000 random call sequences and fails unless funds are conserved.</summary>
internal sealed class MarketCallsSuite : ISuite
{
    private const int Sequences = 10_000,
        QuickSequences = 20,
        Calls = 12,
        Chains = 20;

    public string Name => "market-calls";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        int sequences = isQuick ? QuickSequences : Sequences;
        long begin = Stopwatch.GetTimestamp();
        int[] paid = new int[Chains];
        await Parallel.ForAsync(0, Chains, async (seed, _) => paid[seed] = await RunAsync(seed, sequences / Chains));
        return
        [
            Row.Figure("market-calls", "ms", Stopwatch.GetElapsedTime(begin).TotalMilliseconds / (sequences * Calls)),
            Row.Compare("market-calls-paid", "models", [paid.Sum()], [sequences]),
        ];
    }

    private static async Task<int> RunAsync(int seed, int sequences)
    {
        using var chain = new LocalChain(TimeProvider.System);
        Wallet[] all = [.. Enumerable.Range(0, 6).Select(_ => new Wallet(chain, AccountKey.Create()))];
        try
        {
            var buyer = all[0];
            var aggregator = all[1];
            var stranger = all[2];
            Wallet[] trainers = all[3..5];
            Wallet[] validators = all[5..];
            var market = await ModelMarket.CreateAsync(buyer, default);
            chain.Grant(buyer.Account, BigInteger.Pow(10, 18));
            ModelOffer NewOffer() => OfferTo(aggregator, trainers, validators);
            var calls = new RandomCalls(seed, market, buyer, aggregator, stranger, trainers, validators, NewOffer);
            for (int i = 0; i < sequences; i++)
            {
                await calls.RunAsync(Calls);
            }

            return calls.Paid;
        }
        finally
        {
            Array.ForEach(all, w => w.Dispose());
        }
    }

    private static ModelOffer OfferTo(Wallet aggregator, Wallet[] trainers, Wallet[] validators)
    {
        byte[] terms = RandomNumberGenerator.GetBytes(32);
        var ofTrainers = Array.ConvertAll(trainers, wallet => wallet.Account);
        var ofValidators = Array.ConvertAll(validators, wallet => wallet.Account);
        var deadline = DateTimeOffset.UtcNow.AddDays(1);
        var largestError = BigInteger.Pow(2, 200);
        return new ModelOffer(terms, aggregator.Account, ofTrainers, ofValidators, 2000, 1000, deadline, largestError);
    }
}
