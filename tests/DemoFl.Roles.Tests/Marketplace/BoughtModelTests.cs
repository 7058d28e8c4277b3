using System.Net;
using DemoFl.Market;
using DemoFl.Marketplace.Pages;

namespace DemoFl.Marketplace.Tests;

/// <summary>A model that is paid for belongs to its buyer.</summary>
[Slow]
public sealed class BoughtModelTests
{
    [Fact]
    public async Task Model_AfterARestartWithoutTheMarket_IsListedDownloadedAndUsed()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.AgreeAsync(sale);
        await market.EndOfAsync(sale);
        var weights = market.Buyer.ModelOf(sale)!;
        await market.StopServerAsync();

        var buyer = await market.RestartAsync(market.Buyer);
        await using var pages = await MemberPages.StartAsync(buyer, IPAddress.Loopback, 0, null, _ => { });
        using var ana = new PageClient(pages);
        await ana.SignUpAsync("Ana");

        Assert.Equal(weights, buyer.ModelOf(sale));
        Assert.True((bool)(await ana.CallAsync("GET", "state"))["orders"]![0]!["hasModel"]!);
        Assert.Equal(DiabetesTable.Target, (string?)(await ana.CallAsync("GET", $"orders/{sale}/model"))["target"]);
        Assert.NotEmpty(await ana.Web.GetByteArrayAsync(new Uri($"api/orders/{sale}/model.safetensors", UriKind.Relative)));

        string[] columns = [.. buyer.Known(sale).Columns.Schema.Fields.Select(field => field.Name)];
        using var table = new StringContent($"{string.Join(',', columns)}\n{string.Join(',', columns.Select(_ => "high"))}\n");
        using var refusal = await ana.Web.PostAsync(new Uri($"api/orders/{sale}/predictions?file=new.csv", UriKind.Relative), table);
        Assert.EndsWith("stand for a missing value.\"}", await refusal.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await market.StartServerAsync();
    }
}
