using System.Numerics;
using DemoFl.Market;

namespace DemoFl.Measurements.Bench.Market;

/// <summary>A few steps of encrypted training against GMP.</summary>
internal sealed class MarketCostSuite : ISuite
{
    private const int Owners = 5,
        Columns = 11,
        Steps = 4,
        Turns = 5;

    public string Name => "market-cost";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var key = PaillierKey.Create(isQuick ? PaillierPublicKey.MinBits : PaillierKey.UsualBits);

        // The first encryptions precompute tables.
        Parallel.For(0, isQuick ? 1 : ZeroEncryptions.WarmUp + 1, _ => key.Public.Encrypt(BigInteger.One));
        EncryptedSteps.Run(key, Owners, Columns, Steps);
        List<Row> rows = [];
        foreach (var (name, hasTables) in new[] { ("market-gmp", false), ("market-gmp-tables", true) })
        {
            var ours = new List<double>();
            var theirs = new List<double>();
            while (
                theirs.Count < (isQuick ? 1 : Turns)
                && await GmpTraining.RunAsync(key.Public, hasTables, Owners, Columns, Steps) is { } seconds
            )
            {
                theirs.Add(seconds);
                ours.Add(EncryptedSteps.Run(key, Owners, Columns, Steps));
            }

            if (theirs.Count > 0)
            {
                rows.Add(Row.Compare(name, "s", ours, theirs, Budget.AtMost(1)));
            }
        }

        return rows;
    }
}
