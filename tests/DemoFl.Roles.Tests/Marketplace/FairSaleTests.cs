using DemoFl.Market;
using DemoFl.Marketplace.Pages;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Tests;

/// <summary>Guaranteed pay, absent members, and checks before payment.</summary>
[Long]
public sealed class FairSaleTests
{
    private const string Heading = "dose,progression";

    [Fact]
    public async Task Sale_WithLeastPayAndAThreshold_PaysTheFloorOrWithholdsTheModel()
    {
        await using var market = await OpenAsync(3, new OwnerRules { LeastPay = 3 * MarketSettings.Unit / 2 });
        string risky = await market.OrderAsync(2, 3, r => r with { LargestError = 50 });
        var declined = await Assert.ThrowsAsync<InvalidDataException>(() => market.AgreeAsync(risky));
        Assert.StartsWith("If the model misses its quality threshold, it pays less", declined.Message, StringComparison.Ordinal);
        foreach (var (threshold, stage, minimum) in new[] { (0.001, SaleStage.Ended, 1.5), ((double?)null, SaleStage.Paid, 0.25) })
        {
            string sale = await market.OrderAsync(2, 3, r => r with { LargestError = threshold, MinimumPart = (int)(6_000 * minimum) });
            await market.AgreeAsync(sale);
            var terms = (await new ViewOfMember(market.Owners.First()).ReadAsync(0, default)).Requests.Single(r => r.Id == sale).Terms;
            Assert.Equal((threshold, 1.5, minimum, null), (terms.LargestError, terms.Guaranteed, terms.Minimum, terms.Warning));
            Assert.Equal(stage, (await market.EndOfAsync(sale)).Stage);
            Assert.All((await market.Buyer.PayAsync(sale, default)).Take(3), pay => Assert.Equal(1.5, pay.Earned));
            var order = (await new ViewOfMember(market.Buyer).ReadAsync(0, default)).Orders.Single(o => o.Id == sale);
            Assert.Equal(stage == SaleStage.Paid ? 5.0 : null, order.Status.PaidSoFar);
            Assert.False(order.Status.IsRefunded);
            var refusal = await Record.ExceptionAsync(() => market.Buyer.Links.Client.ModelAsync(sale, default));
            Assert.Equal(stage == SaleStage.Ended, refusal is InvalidDataException);
        }
    }

    [Fact]
    public async Task Request_WithoutAKeyProof_IsRejectedByServerAndOwner()
    {
        await using var market = await OpenAsync(3);
        var sale = await market.OrderAsync(2, 3);
        var owner = market.Owners.First();
        await market.Until(owner, m => m.Requests.ContainsKey(sale));
        var unproven = owner.Known(sale) with { Request = owner.Requests[sale] with { KeyProof = null } };
        var signed = SignedText.Of(unproven.Request, MarketJson.Default.ModelRequest, market.Buyer.Links.Key);
        foreach (var call in new[] { market.Buyer.Links.Client.AskAsync(signed, default), owner.Owner.AgreeAsync(unproven, default) })
        {
            var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => call);
            Assert.Contains("not proved well formed", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Sale_MembersGoOffline_ContinuesBeforePaymentAndIsRefundedAfter()
    {
        var clock = new JumpingClock();
        var timers = new List<Timer>();
        await using var market = await OpenAsync(4, clock: clock);
        Members.Member[] owners = [.. market.Owners];
        string sale = await market.OrderAsync(60, 4, r => r with { Checks = 20 }),
            later = await market.OrderAsync(2, 3);
        await market.Until(owners[0], m => m.Requests.ContainsKey(sale));
        await owners[0].AgreeAsync(sale, default);
        await LeaveAsync(owners[0]);
        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Facts.Away?.Contains("clinic 1") == true));
        Assert.DoesNotContain(await market.Buyer.OthersAsync(default), table => table.Owner == owners[0].Account);

        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        market.MaySettle = ended.Task;
        await market.AgreeAsync(sale);
        await market.Until(market.Buyer, m => m.Known(sale).Facts.Stage == SaleStage.Training);
        await LeaveAsync(owners[1]);
        var end = await market.EndOfAsync(sale);
        ended.SetResult();
        Assert.Equal(("clinic 1 was offline for too long.", "clinic 2 was offline for too long."), (end.Dropped![0].Reason, end.Reason));
        Assert.Equal(5, (await market.Buyer.PayAsync(sale, default))[^1].Earned);
        Assert.True((await new ViewOfMember(market.Buyer).ReadAsync(0, default)).Orders.Single(o => o.Id == sale).Status.IsRefunded);

        // An owner reveals its secret for one draw only.
        var redraw = new DrawQuestion([.. end.Consents.Skip(1)]);
        Assert.IsType<RefusalAnswer>(owners[3].Owner.Reveal(owners[3].Known(sale), redraw));

        await LeaveAsync(market.Buyer);
        await timers[0].DisposeAsync();
        market.Join(owners[0].Name);
        await market.AgreeAsync(later);
        await market.Until(owners[3], m => m.FailureOf(later) is not null);
        Assert.Equal(("buyer was offline for too long.", null), (owners[3].FailureOf(later), owners[3].Known(later).Agreed));
        timers.ForEach(timer => timer.Dispose());

        async Task LeaveAsync(Members.Member member)
        {
            await market.LeaveAsync(member);

            // Repeated, because a call that was in flight may still end.
            timers.Add(new Timer(_ => clock.Rewound(() => market.Server.Presence.Touch(member.Account)), null, 0, 50));
        }
    }

    [Fact]
    public async Task Sale_OwnersWithDistantTargets_IsRefusedBeforeConsentOrScaledForAll()
    {
        await using var market = await OpenAsync(3);
        var unbounded = new TableSchema([new("dose", FieldType.Number), new("progression", FieldType.Number)], "progression");
        string early = await market.OrderAsync(2, 4, r => r with { Schema = unbounded.ToJson() });
        var far = await market.ListAsync("far", Heading, i => $"{i * 7 % 23},{5000 + (i * 7 % 23)}");
        await market.Until(far, m => m.Requests.ContainsKey(early));
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => far.AgreeAsync(early, default));
        Assert.Contains("'progression' are too far", refusal.Message, StringComparison.Ordinal);

        var draft = await market.Buyer.DraftAsync("Distant targets", "research", "progression", null, default);
        string sale = await market.Buyer.OrderAsync(draft with { Steps = 2, Checks = 1, Owners = 5 }, ["progression"], default);
        await market.AgreeAsync(sale);
        await market.Until(market.Buyer, m => m.Sales.Any(s => s.Facts.Consents.Count == 4));
        await market.Buyer.BeginAsync(sale, default);
        Assert.Equal(SaleStage.Paid, (await market.EndOfAsync(sale)).Stage);
    }

    private static async Task<TriedMarket> OpenAsync(int owners, OwnerRules? rules = null, TimeProvider? clock = null)
    {
        var market = await TriedMarket.OpenAsync(clinics: 0, clock: clock);
        for (int owner = 1; owner <= owners; owner++)
        {
            await market.ListAsync($"clinic {owner}", Heading, i => $"{i * 7 % 23},{(3 * (i * 7 % 23)) + (i % 5)}", rows: 24, rules);
        }

        return market;
    }

    /// <summary>Fires timers early, and backdates one member's last call, so that a slow machine makes no other member absent.</summary>
    private sealed class JumpingClock : TimeProvider
    {
        private readonly AsyncLocal<long> _seconds = new();

        public void Rewound(Action action)
        {
            _seconds.Value = 3600;
            action();
            _seconds.Value = 0;
        }

        public override long GetTimestamp() => base.GetTimestamp() - (_seconds.Value * TimestampFrequency);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime / 100, period > TimeSpan.Zero ? period / 100 : period);
    }
}
