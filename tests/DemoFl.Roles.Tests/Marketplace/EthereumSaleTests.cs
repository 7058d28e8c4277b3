using System.Net;
using DemoFl.Market;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Marketplace.Tests;

[Slow]
public sealed class EthereumSaleTests(ITestOutputHelper output)
{
    /// <summary>With DEMOFL_FULL_SALE set, the order has the defaults: all ten features, 100 steps and a 3,072-bit key.</summary>
    [AnvilFact]
    public async Task Sale_FiveOwnersOnTimedBlocks_PaysAndMatchesLeastSquares()
    {
        await using var node = await Anvil.StartAsync(null, "--block-time", "0.1");
        using var web = new HttpClient();
        await using var market = await TriedMarket.OpenAsync(clinics: 5, configure: settings =>
        {
            var key = AccountKey.LoadOrCreate(Path.Combine(Directory.CreateDirectory(settings.Folder).FullName, "aggregator.key"));
            node.GrantAsync(web, key.Account, MarketSettings.Unit).Wait();
            return settings with { Ethereum = new Uri(node.Address, "?key=secret"), Confirmations = 2 };
        });
        string published = await web.GetStringAsync(new Uri(market.Server.Address, "v1/market"));
        Assert.DoesNotContain("secret", published, StringComparison.Ordinal);
        using var relayed = await web.PostAsJsonAsync(
            new Uri(market.Server.Address, "v1/ethereum"),
            new { id = 1, method = "eth_accounts" }
        );
        Assert.Equal(HttpStatusCode.BadRequest, relayed.StatusCode);

        // The buyer has a node of its own, and the owners use the relay.
        await market.LeaveAsync(market.Buyer);
        var buyer = market.Join("buyer", ethereum: node.Address);
        await market.Until(buyer, m => m.Problem is null);
        await node.GrantAsync(web, buyer.Account, 10 * MarketSettings.Unit);
        Assert.True((await new Pages.ViewOfMember(buyer).ReadAsync(0, default)).Me.IsEther);
        bool isFull = Environment.GetEnvironmentVariable("DEMOFL_FULL_SALE") is not null;
        buyer.Buyer.CreateKey = isFull ? () => PaillierKey.Create() : buyer.Buyer.CreateKey;
        var draft = await buyer.DraftAsync("Diabetes", "research", DiabetesTable.Target, isFull ? null : ["bmi", "age"], default);
        string sale = await buyer.OrderAsync(isFull ? draft : draft with { Steps = 28, Checks = 1, Sample = 0.25 }, default);
        var unfunded = await Assert.ThrowsAsync<InvalidDataException>(() => market.AgreeAsync(sale));
        Assert.Contains("transaction fees", unfunded.Message, StringComparison.Ordinal);
        await Task.WhenAll(market.Owners.Select(owner => node.GrantAsync(web, owner.Account, MarketSettings.Unit)));
        await market.AgreeAsync(sale);

        var end = await market.EndOfAsync(sale);
        Assert.Equal((SaleStage.Paid, null), (end.Stage, end.Reason));
        Assert.Equal(5, (await buyer.PayAsync(sale, default)).Sum(p => p.Earned), 9);
        await Task.WhenAll(market.Owners.Select(o => market.Until(o, m => m.BalanceAsync(default).Result > MarketSettings.Unit * 11 / 10)));

        var rows = market.Owners.ToLookup(
            o => buyer.Known(sale).Agreed!.Terms.Trainers.Contains(o.Account),
            o => o.Owner.RowsOf(o.Known(sale), o.Owner.AgreedTo(sale)!)
        );
        Matrix<double> X(bool trains) => CreateMatrix.DenseOfRowArrays(rows[trains].SelectMany(r => r.Rows));
        Vector<double> Y(bool trains) => CreateVector.DenseOfEnumerable(rows[trains].SelectMany(r => r.Labels));
        var exact = X(true).PseudoInverse() * Y(true);
        var bought = CreateVector.DenseOfEnumerable(buyer.Buyer.Find(sale)!.Weights!);
        double Ratio(bool trains) => ((X(trains) * bought) - Y(trains)).L2Norm() / ((X(trains) * exact) - Y(trains)).L2Norm();
        output.WriteLine(
            $"RMSE over that of least squares: {Ratio(true):0.0000} on the trainers' rows, {Ratio(false):0.0000} on the validators'."
        );
        Assert.InRange(Ratio(true), 0.9999, 1.01);
    }
}
