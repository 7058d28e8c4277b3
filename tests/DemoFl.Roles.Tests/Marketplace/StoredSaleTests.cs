using System.Text.Json.Nodes;
using DemoFl.Market;
using DemoFl.Marketplace.Desk;
using Account = DemoFl.Market.Account;

namespace DemoFl.Marketplace.Tests;

/// <summary>Orders under rules that no longer hold, and members of another protocol version.</summary>
public sealed class StoredSaleTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Order_UnderRetiredRules_IsRefusedIfNewAndEndsIfStored(bool hasEscrow)
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        string current = await market.OrderAsync(steps: 2, owners: 3);
        await market.Until(market.Buyer, m => m.Sales.Any());
        var request = market.Buyer.Known(current).Request;
        request = hasEscrow ? request with { RampsMomentum = false } : request with { Escrow = null };
        var signed = SignedText.Of(request, MarketJson.Default.ModelRequest, market.Buyer.Links.Key);

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => market.Buyer.Links.Client.AskAsync(signed, default));
        await market.StopServerAsync();
        var sales = new SaleStore(Path.Combine(market.Folder, "market", "sales"), TimeProvider.System);
        sales.Add(new SaleFacts { Id = signed.Id(), Request = signed });
        await market.StartServerAsync();

        Assert.EndsWith("Order the model again.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(refusal.Message, (await market.EndOfAsync(signed.Id())).Reason);
        Assert.Equal(SaleStage.Asking, market.Buyer.Known(current).Facts.Stage);
    }

    [Fact]
    public async Task Order_PaidIntoTheFirstContract_IsRefundedAfterItsDeadline()
    {
        var clock = new ShiftedClock();
        await using var market = await TriedMarket.OpenAsync(clinics: 3, clock: clock);
        string current = await market.OrderAsync(steps: 2, owners: 3);
        await market.Until(market.Buyer, m => m.Sales.Any());
        var links = market.Buyer.Links;

        // The market refuses calls once its clock is five minutes ahead.
        var request = market.Buyer.Known(current).Request with { Escrow = null, Deadline = DateTimeOffset.UtcNow.AddMinutes(4) };
        var signed = SignedText.Of(request, MarketJson.Default.ModelRequest, links.Key);
        Account[] owners = [.. market.Owners.Select(owner => owner.Account)];
        var offer = new ModelOffer(new byte[32], links.Client.Facts!.Aggregator, owners[1..], owners[..1], 0, 0, request.Deadline, 1);
        var before = await market.Buyer.BalanceAsync(default);
        var number = await links.Contract.OrderAsync(links.Wallet, request.Money, offer, default);
        Assert.Equal(before - request.Money, await market.Buyer.BalanceAsync(default));
        await market.StopServerAsync();
        var sales = new SaleStore(Path.Combine(market.Folder, "market", "sales"), TimeProvider.System);
        sales.Add(
            new SaleFacts
            {
                Id = signed.Id(),
                Request = signed,
                Number = number,
                Stage = SaleStage.Ordered,
            }
        );
        await market.StartServerAsync();
        await market.Until(market.Buyer, m => m.Sales.Any(sale => sale.Id == signed.Id() && sale.Facts.Stage == SaleStage.Stopped));

        clock.Shift = request.Deadline.AddSeconds(2) - DateTimeOffset.UtcNow;

        Assert.EndsWith("Order the model again.", (await market.EndOfAsync(signed.Id())).Reason, StringComparison.Ordinal);
        await market.Until(market.Buyer, m => m.BalanceAsync(default).Result == before);
    }

    [Fact]
    public async Task SignedCall_WithoutAVersion_IsToldToUpgrade()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        using var web = new HttpClient { BaseAddress = market.Server.Address };
        var links = market.Buyer.Links;
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/sales");
        string signature = SignedCall.HeaderFor(links.Key, links.Contract.Contract, "GET", "/v1/sales", [], DateTimeOffset.UtcNow);
        request.Headers.TryAddWithoutValidation("Authorization", signature);

        using var answer = await web.SendAsync(request);

        string error = (string)(await answer.Content.ReadFromJsonAsync<JsonObject>())!["error"]!;
        Assert.EndsWith("the member states none. Upgrade DemoFl at the member.", error, StringComparison.Ordinal);
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
