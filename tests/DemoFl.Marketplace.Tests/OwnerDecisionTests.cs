using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace.Tests;

/// <summary>An owner's decisions outlast a restart of its member, and an absence of the market.</summary>
public sealed class OwnerDecisionTests
{
    [Fact]
    public async Task Decline_OfAKnownBuyerBeforeARestart_IsNotOverruledByTheRules()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var owner = market.Owners.First();
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        owner.Decline(sale);
        owner.Folder.AddBuyer(market.Buyer.Account);
        await owner.ChangeAsync(owner.Tables.Single().Id, new OwnerRules { AsksAlways = false }, default);

        owner = await market.RestartAsync(owner);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        await owner.Owner.ReactAsync(owner.Known(sale), default);
        Assert.Equal(RequestState.Declined, owner.Owner.StateOf(owner.Known(sale)).State);

        // Only a person overrules it, and that decision is final.
        await owner.AgreeAsync(sale, default);
        Assert.Contains(
            "cannot be declined",
            Assert.Throws<InvalidDataException>(() => owner.Decline(sale)).Message,
            StringComparison.Ordinal
        );
        Assert.Equal(RequestState.Initiated, owner.Owner.StateOf(owner.Known(sale)).State);
    }

    [Fact]
    public async Task Decline_ThenAConsentThatFails_StillHolds()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var owner = market.Owners.First();
        string table = owner.Tables.Single().Id;
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        owner.Decline(sale);

        await owner.ChangeAsync(table, new OwnerRules { Purposes = ["teaching"] }, default);
        await Assert.ThrowsAsync<InvalidDataException>(() => owner.AgreeAsync(sale, default));
        await owner.ChangeAsync(table, new OwnerRules(), default);

        Assert.Equal("You declined.", owner.Owner.StateOf(owner.Known(sale)).Why);
    }

    [Fact]
    public async Task Decisions_WhileTheMarketIsDown_HoldAfterBothRestart()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 1);
        var owner = market.Owners.Single();
        await market.StopServerAsync();

        await owner.WithdrawAsync(owner.Tables.Single().Id, default);
        var shared = await owner.ShareAsync(Path.Combine(market.Folder, "clinic 1.csv"), "Later", null, new OwnerRules(), default);
        await owner.ChangeAsync(shared.Id, new OwnerRules { LeastPay = 7 }, default);
        owner = await market.RestartAsync(owner);
        await market.StartServerAsync();
        await market.Until(owner, m => m.Problem is null);

        Assert.Equal(7, Assert.Single(owner.Tables).Rules.LeastPay);
        Assert.Equal("Later", Assert.Single(await owner.OthersAsync(default)).Name);
    }

    [Fact]
    public async Task Withdrawal_ThatARunningMarketMissed_RemovesTheListingLater()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 1);
        var owner = market.Owners.Single();
        owner.Folder.Forget(owner.Tables.Single());

        await market.Until(await market.RestartAsync(owner), m => m.Problem is null);

        Assert.Empty(await market.Buyer.OthersAsync(default));
    }
}
