using DemoFl.Market;
using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace.Tests;

[Slow]
public sealed class SaleTests
{
    private const int Steps = 6;

    [Fact]
    public async Task Sale_FromTheOrderToThePay_GivesTheBuyerAModelAndEverybodyTheirPart()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 4);
        var all = await market.AllMoneyAsync();

        // After so few steps, the error depends on which clinic validates.
        market.Buyer.Buyer.DrawRoles = _ => { };
        string sale = await market.OrderAsync(Steps, owners: 4);
        await market.AgreeAsync(sale);
        await market.Until(market.Buyer, m => m.ModelOf(sale) is not null);
        Assert.Equal(11, market.Buyer.ModelOf(sale)!.Count);
        Assert.True(market.Buyer.ErrorsOf(sale)[^1].Off < market.Buyer.ErrorsOf(sale)[0].Off);
        var pay = await market.Buyer.PayAsync(sale, default);
        Assert.Equal(5, pay.Sum(p => p.Earned), 9);
        Assert.Equal(1, pay.Single(p => p.Part == "checks").Earned);

        // The aggregator's share stays in the contract until it is withdrawn.
        Assert.Equal(all, await market.AllMoneyAsync());
    }

    [Fact]
    public async Task Sale_StartedEarly_DividesTheMinimumRewardAmongItsParticipants()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 4);
        var draft = await market.Buyer.DraftAsync("Early", "research", DiabetesTable.Target, ["bmi"], default);
        draft = draft with { Money = 20 * MarketSettings.Unit, Owners = 10, Steps = 1, Checks = 1, LargestError = 1 };
        string sale = await market.Buyer.OrderAsync(draft, default);
        await market.AgreeAsync(sale);
        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Facts.Consents.Count == 4));
        await market.Buyer.BeginAsync(sale, default);
        await market.EndOfAsync(sale);

        // 15 % of 20, among four owners.
        var pay = await market.Buyer.PayAsync(sale, default);
        Assert.Equal([0.75, 0.75, 0.75, 0.75], pay.Where(payee => payee.Part is "trains" or "checks").Select(payee => payee.Earned));
        Assert.Equal(0.75, Pages.SaleViews.TermsOf(market.Buyer.Known(sale), leastPay: 0).Minimum);
    }

    [Fact]
    public async Task Request_AgainstAnOwnersRules_IsNotEvenAsked()
    {
        await using var market = await TriedMarket.OpenAsync(
            clinics: 3,
            new OwnerRules { Purposes = ["research"], LeastPay = MarketSettings.Unit }
        );
        string cheap = await market.OrderAsync(Steps, owners: 3, r => r with { Money = MarketSettings.Unit });
        string other = await market.OrderAsync(Steps, owners: 3, r => r with { Purpose = "advertising" });
        string right = await market.OrderAsync(Steps, owners: 3);
        var clinic = market.Owners.First();
        await market.Until(clinic, m => m.Requests.Count == 3);
        Assert.Equal((RequestState.Declined, "It pays less than your rules ask for."), StateOf(cheap));
        Assert.Equal((RequestState.Declined, "Your rules exclude this purpose."), StateOf(other));
        Assert.Equal((RequestState.Ready, null), StateOf(right));
        await Assert.ThrowsAsync<InvalidDataException>(() => clinic.AgreeAsync(cheap, default));

        (RequestState, string?) StateOf(string sale) =>
            clinic.Owner.StateOf(clinic.Known(sale)) is var state ? (state.State, state.Why) : default;
    }

    /// <summary>After one manual approval, a buyer's orders are accepted automatically if the owner's policy allows it.</summary>
    [Fact]
    public async Task Request_OfAKnownBuyer_IsAgreedToByRules()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3, new OwnerRules { AsksAlways = false });
        var clinic = market.Owners.First();
        string first = await market.OrderAsync(Steps, owners: 3);
        await market.Until(clinic, m => m.Requests.ContainsKey(first));
        Assert.Empty(clinic.Known(first).Consents);
        await clinic.AgreeAsync(first, default);
        string second = await market.OrderAsync(Steps, owners: 3);
        await market.Until(clinic, m => m.Sales.Any(s => s.Id == second && s.Consents.Any(c => c.Owner == clinic.Account)));
    }

    [Fact]
    public async Task Order_TakenBackOrTooDear_CostsNothing()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var dear = await Assert.ThrowsAsync<InvalidDataException>(() =>
            market.OrderAsync(Steps, owners: 3, r => r with { Money = 101 * MarketSettings.Unit })
        );
        Assert.Equal("The model costs 101, and you have 100.", dear.Message);
        var large = await Assert.ThrowsAsync<ArgumentException>(() => market.OrderAsync(steps: 150, owners: 3));
        Assert.Contains("Order 66 steps or fewer", large.Message, StringComparison.Ordinal);
        string sale = await market.OrderAsync(Steps, owners: 3);
        await market.Until(market.Buyer, m => m.Sales.Any());
        await market.Buyer.TakeBackAsync(sale, default);
        await market.Until(market.Buyer, m => m.FailureOf(sale) is not null);
        Assert.Equal(100 * MarketSettings.Unit, await market.Buyer.BalanceAsync(default));
    }
}
