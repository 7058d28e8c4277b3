using System.Net;
using DemoFl.Market;
using DemoFl.Marketplace.Pages;

namespace DemoFl.Marketplace.Tests;

/// <summary>A buyer learns before payment that an order will stall or give a poor model.</summary>
[Slow]
public sealed class BuyerWarningTests
{
    [Fact]
    public async Task Order_BelowAnOwnersLeastPay_TellsOnlyItsBuyerUntilTheOwnerLowersIt()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        Members.Member[] owners = [.. market.Owners];
        var dear = new OwnerRules { LeastPay = 50 * MarketSettings.Unit };
        await SetRulesAsync(owners[0], dear);
        await SetRulesAsync(owners[1], dear with { Purposes = ["teaching"] });
        string sale = await market.OrderAsync(steps: 40, owners: 3);
        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Facts.PricedOut + s.Facts.Declined == 2));

        // A higher price would not win the owner that also excludes the purpose.
        Assert.Equal(1, (await market.Buyer.Links.Client.SalesAsync(0, default)).Sales.Single().PricedOut);
        Assert.Collection(
            await WarningsAsync(market),
            shortage => Assert.StartsWith("Of the 3 owners that this order needs, at most 1", shortage, StringComparison.Ordinal),
            price => Assert.StartsWith("1 owner declines because its least pay", price, StringComparison.Ordinal)
        );
        Assert.Empty(
            SaleViews.StatusOf(market.Buyer.Known(sale) with { Facts = market.Buyer.Known(sale).Facts with { Away = null } }, false).Notices
        );

        await SetRulesAsync(owners[0], new OwnerRules());
        await SetRulesAsync(owners[1], new OwnerRules());
        await market.Until(market.Buyer, m => m.Known(sale).Facts is { PricedOut: 0, Declined: 0 });
        Assert.Empty(await WarningsAsync(market));
    }

    [Fact]
    public async Task Order_ThatOwnersDecline_TellsItsBuyerAlsoAfterTheMarketRestarts()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        string sale = await market.OrderAsync(steps: 40, owners: 3);
        foreach (var owner in market.Owners)
        {
            await market.Until(owner, m => m.Requests.ContainsKey(sale));
            await owner.DeclineAsync(sale, default);
        }

        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Facts.Declined == 3));
        Assert.Contains("3 have declined. It cannot start", Assert.Single(await WarningsAsync(market)), StringComparison.Ordinal);

        await market.StopServerAsync();
        await market.StartServerAsync();
        await market.Owners.First().AgreeAsync(sale, default);
        await market.Until(market.Buyer, m => m.Known(sale).Facts is { Consents.Count: 1, Declined: 2 });
    }

    [Fact]
    public async Task Order_ThatAnOwnerDeclinesBeforeItLeaves_CountsThatOwnerOnce()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 4);
        var owner = market.Owners.First();
        string sale = await market.OrderAsync(steps: 40, owners: 3);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        await owner.DeclineAsync(sale, default);
        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Facts.Declined == 1));

        // The market drops an absent owner's listing only after a while.
        await owner.Links.Client.WithdrawAsync(owner.Tables.Single().Id, default);
        await market.LeaveAsync(owner);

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

    private static Task<string[]> SetRulesAsync(Members.Member owner, OwnerRules rules) =>
        owner.ChangeAsync(owner.Tables.Single().Id, rules, default);

    private static async Task<string[]> WarningsAsync(TriedMarket market) =>
        [.. (await new ViewOfMember(market.Buyer).ReadAsync(0, default)).Orders.SelectMany(order => order.Status.Notices)];
}
