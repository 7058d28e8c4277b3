using DemoFl.Market;
using DemoFl.Marketplace.Members;
using ModelRequest = DemoFl.Market.ModelRequest;

namespace DemoFl.Marketplace.Tests;

/// <summary>An owner's decisions outlast a restart of its member, and an absence of the market.</summary>
[Slow]
public sealed class OwnerDecisionTests
{
    [Fact]
    public async Task Decline_OfAKnownBuyerBeforeARestart_IsNotOverruledByTheRules()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var owner = market.Owners.First();
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        await owner.DeclineAsync(sale, default);
        owner.Folder.AddBuyer(market.Buyer.Account);
        await owner.ChangeAsync(owner.Tables.Single().Id, new OwnerRules { AsksAlways = false }, default);

        owner = await market.RestartAsync(owner);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        await owner.Owner.ReactAsync(owner.Known(sale), default);
        Assert.Equal(RequestState.Declined, owner.Owner.StateOf(owner.Known(sale)).State);

        // Only a person overrules it.
        await owner.AgreeAsync(sale, default);
        Assert.Equal(RequestState.Initiated, owner.Owner.StateOf(owner.Known(sale)).State);
        Assert.Empty(owner.Folder.Declined);
    }

    [Fact]
    public async Task Decline_AfterAConsentWhileTheMarketIsDown_TakesItBackUntilTheSaleBegins()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var owner = market.Owners.First();
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        await owner.AgreeAsync(sale, default);
        await market.StopServerAsync();

        await owner.DeclineAsync(sale, default);
        owner = await market.RestartAsync(owner);
        await market.StartServerAsync();
        await market.Until(owner, m => m.Sales.Any(known => known.Facts.Consents.Count == 0));
        Assert.Empty(owner.Folder.KnownBuyers);

        await market.AgreeAsync(sale);
        Assert.Equal(SaleStage.Paid, (await market.EndOfAsync(sale)).Stage);
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => owner.DeclineAsync(sale, default));
        Assert.Contains("now final", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("teaching", 0, true, RequestState.Declined)]
    [InlineData("", 1, true, RequestState.Ready)]
    [InlineData("", 0, false, RequestState.Initiated)]
    public async Task Change_AfterAConsent_TakesItBackIfTheRulesAreStricter(string purpose, int pay, bool asks, object expected)
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var owner = market.Owners.First();
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        await owner.AgreeAsync(sale, default);
        await market.Until(market.Buyer, m => m.Sales.Any(known => known.Facts.Consents.Count == 1));
        var rules = new OwnerRules
        {
            Purposes = purpose is "" ? [] : [purpose],
            LeastPay = pay,
            AsksAlways = asks,
        };

        string[] notices = await owner.ChangeAsync(owner.Tables.Single().Id, rules, default);

        int consents = expected is RequestState.Initiated ? 1 : 0;
        Assert.Equal(expected, owner.Owner.StateOf(owner.Known(sale)).State);
        Assert.Equal(1 - consents, notices.Count(notice => notice.Contains("is taken back", StringComparison.Ordinal)));
        await market.Until(market.Buyer, m => m.Known(sale).Facts.Consents.Count == consents);
    }

    [Fact]
    public async Task RunningSale_AfterARestartWithoutTheMarket_KeepsItsDatasetAndItsConsent()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        market.MaySettle = new TaskCompletionSource().Task;
        var owner = market.Owners.First();
        string table = owner.Tables.Single().Id;
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.AgreeAsync(sale);
        await market.Until(owner, m => m.Known(sale).Facts.Stage == SaleStage.Training);
        await market.StopServerAsync();

        owner = await market.RestartAsync(owner);

        await Assert.ThrowsAsync<InvalidDataException>(() => owner.WithdrawAsync(table, default));
        string[] notices = await owner.ChangeAsync(table, new OwnerRules { Purposes = ["teaching"] }, default);
        Assert.Contains("your consent is final", Assert.Single(notices), StringComparison.Ordinal);
        await market.StartServerAsync();
    }

    [Fact]
    public async Task Share_ThatIsInterrupted_IsNotPublishedLater()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 1);
        var owner = market.Owners.Single();
        string path = Path.Combine(market.Folder, "clinic 1.csv");

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => owner.ShareAsync(path, "Again", null, new(), new(canceled: true)));

        Assert.Equal("Diabetes", Assert.Single(owner.Folder.Tables).Name);
    }

    [Theory]
    [InlineData("commercial", "Non-commercial research", false)]
    [InlineData("art", "Heart failure", false)]
    [InlineData("research", "Researchers' marketing", false)]
    [InlineData("research", "For RESEARCH, and teaching", true)]
    [InlineData("public health", "Public\n  health (2027)", true)]
    [InlineData("c++", "A course in C++.", true)]
    public void Purposes_AKeyword_MatchesOnlyWholeWords(string keyword, string purpose, bool isAllowed)
    {
        var request = new ModelRequest
        {
            Market = default,
            Buyer = default,
            BuyerName = "",
            Key = default,
            Title = "",
            Purpose = purpose,
            Schema = "",
            Usual = new Dictionary<string, Usual>(),
            Money = 1000,
            Owners = 3,
            Deadline = default,
        };

        Assert.Equal(isAllowed, new OwnerRules { Purposes = [keyword] }.ObjectionTo(request) is null);
    }

    [Fact]
    public async Task Decline_ThenAConsentThatFails_StillHolds()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var owner = market.Owners.First();
        string table = owner.Tables.Single().Id;
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        await owner.DeclineAsync(sale, default);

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
