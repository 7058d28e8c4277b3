using System.Numerics;
using DemoFl.Market;

namespace DemoFl.Measurements.Bench.Market;

/// <summary>Encrypted training: its duration, its accuracy against DeltaML, and the payout for bad data.</summary>
internal sealed class MarketSuite : ISuite
{
    private const int Owners = 5,
        Columns = 11,
        Steps = 100,
        FewSteps = 4,
        Sales = 8;

    public string Name => "market";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var key = PaillierKey.Create(isQuick ? PaillierPublicKey.MinBits : PaillierKey.UsualBits);

        // The first encryptions precompute tables.
        Parallel.For(0, isQuick ? 1 : ZeroEncryptions.WarmUp + 1, _ => key.Public.Encrypt(BigInteger.One));
        double whole = EncryptedSteps.Run(key, Owners, Columns, isQuick ? FewSteps : Steps),
            few = EncryptedSteps.Run(key, Owners, Columns, FewSteps);
        var (scrambled, least) = await PayAsync(key, isQuick ? 1 : Sales, isQuick ? FewSteps : Steps);
        return
        [
            Row.Figure("market-training", "s", whole),
            Row.Compare("market-owners", "s", [EncryptedSteps.Run(key, 10 * Owners, Columns, FewSteps)], [10 * few]),
            Row.Compare("market-columns", "s", [EncryptedSteps.Run(key, Owners, 10 * Columns, FewSteps)], [10 * few]),
            .. isQuick ? Array.Empty<Row>() : DeltaMlTable.Rows(key),
            Row.Compare("market-scrambled", "units", scrambled, least, isQuick ? null : Budget.AtMost(1)),
            Row.Compare("market-scrambled-least", "sales", [scrambled.Zip(least).Count(s => s.First < s.Second)], [scrambled.Length]),
        ];
    }

    /// <summary>Payout of an owner with shuffled labels, and the lowest other payout, for several partitions.</summary>
    private static async Task<(double[] Scrambled, double[] Least)> PayAsync(PaillierKey key, int sales, int steps)
    {
        var columns = DiabetesOwners.Columns();
        var scrambled = new double[sales];
        var least = new double[sales];
        for (int seed = 0; seed < sales; seed++)
        {
            using var sale = await TriedSale.OpenAsync(
                key,
                DiabetesOwners.Request(columns, steps),
                DiabetesOwners.Deal(columns, Owners, seed, scrambled: 0)
            );
            await sale.RunAsync();
            double[] pay = [.. (await sale.PayAsync()).Select(p => p * 5)];
            scrambled[seed] = pay[0];
            least[seed] = pay.Skip(1).Min();
        }

        return (scrambled, least);
    }
}
