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
            var market = await ModelMarket.CreateAsync(all[0], default);
            chain.Grant(all[0].Account, BigInteger.Pow(10, 18));
            var calls = new RandomCalls(seed, market, all[0], all[1], all[2], all[3..5], all[5..], () =>
                new ModelOffer(
                    RandomNumberGenerator.GetBytes(32),
                    all[1].Account,
                    [all[3].Account, all[4].Account],
                    [all[5].Account],
                    2000,
                    1000,
                    DateTimeOffset.UtcNow.AddDays(1),
                    BigInteger.Pow(2, 200),
                    seed % 2 == 0
                )
            );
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
}
