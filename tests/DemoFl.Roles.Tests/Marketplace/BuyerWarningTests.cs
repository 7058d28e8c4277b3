using System.Net;
using DemoFl.Market;
using DemoFl.Marketplace.Pages;

namespace DemoFl.Marketplace.Tests;

/// <summary>A buyer learns before payment that an order will stall or give a poor model.</summary>
[Slow]
public sealed class BuyerWarningTests
{
    [Fact]
    public async Task Order_BelowAnOwnersLeastPay_TellsOnlyItsBuyerUntilTheOwnerAgrees()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        Members.Member[] owners = [.. market.Owners];
        var dear = new OwnerRules { LeastPay = 50 * MarketSettings.Unit };
        await SetRulesAsync(owners[0], dear);
        await SetRulesAsync(owners[1], dear with { Purposes = ["teaching"] });
        string sale = await market.OrderAsync(steps: 40, owners: 3);
        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Facts.PricedOut > 0));
        await market.Until(owners[1], m => m.Requests.ContainsKey(sale));

        // A higher price would not win the owner that also excludes the purpose.
        await owners[1].Owner.ReactAsync(owners[1].Known(sale), default);
        Assert.Equal(1, (await market.Buyer.Links.Client.SalesAsync(0, default)).Sales.Single().PricedOut);
        Assert.Collection(
            await WarningsAsync(market),
            shortage => Assert.StartsWith("Of the 3 owners that this order needs, at most 2", shortage, StringComparison.Ordinal),
            price => Assert.StartsWith("1 owner declines because its least pay", price, StringComparison.Ordinal)
        );
        Assert.Empty(
            SaleViews.StatusOf(market.Buyer.Known(sale) with { Facts = market.Buyer.Known(sale).Facts with { Away = null } }, false).Notices
        );

        await SetRulesAsync(owners[0], new OwnerRules());
        await owners[0].AgreeAsync(sale, default);
        await market.Until(market.Buyer, m => m.Known(sale).Facts.Consents.Count == 1);
        Assert.Empty(await WarningsAsync(market));
    }

    [Fact]
    public async Task Order_TooFewSteps_IsWarnedOfInTheFormAndUntilPayment()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        await using var pages = await MemberPages.StartAsync(market.Buyer, IPAddress.Loopback, 0, null, _ => { });
        using var ana = new PageClient(pages);
        await ana.SignUpAsync("Ana");
        Assert.Null(await CheckAsync(20));
        Assert.StartsWith(
            "Too few steps: this order has 5, and its features usually need 16",
            await CheckAsync(5),
            StringComparison.Ordinal
        );

        string sale = await market.OrderAsync(steps: 20, owners: 3);
        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Id == sale));
        Assert.Contains("usually need 34", Assert.Single(await WarningsAsync(market)), StringComparison.Ordinal);

        async Task<string?> CheckAsync(int steps)
        {
            var order = new OrderCheckRequest(DiabetesTable.Target, ["bmi"], Steps: steps);
            return (string?)(await ana.CallAsync("POST", "offers/check", order))["warning"];
        }
    }

    private static Task SetRulesAsync(Members.Member owner, OwnerRules rules) =>
        owner.ChangeAsync(owner.Tables.Single().Id, rules, default);

    private static async Task<string[]> WarningsAsync(TriedMarket market) =>
        [.. (await new ViewOfMember(market.Buyer).ReadAsync(0, default)).Orders.SelectMany(order => order.Status.Notices)];
}
