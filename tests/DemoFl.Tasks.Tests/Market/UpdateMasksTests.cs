using System.Numerics;

namespace DemoFl.Market.Tests;

/// <summary>The trainers' updates, as a server or a witness would see them with the buyer's key.</summary>
[Slow]
public sealed class UpdateMasksTests(MarketKey made) : IClassFixture<MarketKey>
{
    [Fact]
    public async Task Updates_Decrypted_AreRandomAndOnlyTheirSumsReadable()
    {
        var columns = DiabetesOwners.Columns("bmi");
        var rows = DiabetesOwners.Deal(columns, owners: 4, seed: 1);
        using var sale = await TriedSale.OpenAsync(made.Key, DiabetesOwners.Request(columns, steps: 2), rows);
        var steps = new List<AttestQuestion>();
        sale.Overhear = (_, question) =>
        {
            steps.AddRange(question is AttestQuestion step ? [step] : []);
            return null;
        };
        await sale.RunAsync();

        // No mask is missing, or repeats in another weight, step or model: values and their differences are as long as the key.
        BigInteger[] seen = [.. steps.SelectMany(s => s.Updates).SelectMany(u => u.Weights).Select(made.Key.Open).Append(0).Order()];
        Assert.Equal(43, seen.Length);
        Assert.All(seen.Zip(seen[1..]), pair => Assert.InRange((pair.Second - pair.First).GetBitLength(), 1980, 2048));

        // The documented limit: the joint and a leave-one-out sum differ by one trainer's X'y.
        double SumOf(int model) => sale.Buyer.Open(SealedModel.Add(sale.Sale.Key, steps.First(s => s.Model == model).Updates))[1];
        double share = sale.Sale.ShareOf(trainer: 0, model: 0),
            difference = (SumOf(0) - ((1 - share) * SumOf(1))) / share / sale.Sale.Order.StepLength;
        Assert.Equal(rows[0].Rows.Zip(rows[0].Labels, (x, y) => x[1] * y).Average(), difference, 1e-9);
    }
}
