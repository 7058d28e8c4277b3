using DemoFl.Market;
using DemoFl.Marketplace.Desk;

namespace DemoFl.Marketplace.Tests;

public sealed class SaleStoreTests : FolderTests
{
    /// <summary>A member may poll with a version from before the server's restart.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(-3600)]
    public async Task News_AfterARestart_HasWhatHappenedSince(int secondsLater)
    {
        var clock = new SetClock { Now = DateTimeOffset.UnixEpoch.AddYears(60) };
        var before = new SaleStore(Folder.Path, clock);
        before.Add(new SaleFacts { Id = "sale", Request = new SignedText("text", "signature") });
        for (int i = 1; i <= 20; i++)
        {
            before.Change("sale", f => f with { Steps = i });
        }

        var heard = await before.NewsAsync(0, TimeSpan.Zero, default);
        Assert.Equal(20, Assert.Single(heard.Sales).Steps);

        clock.Now += TimeSpan.FromSeconds(secondsLater);
        var after = new SaleStore(Folder.Path, clock);
        after.Change("sale", f => f with { Stage = SaleStage.Ordered });
        var news = await after.NewsAsync(heard.Version, TimeSpan.Zero, default);

        Assert.Equal(SaleStage.Ordered, Assert.Single(news.Sales).Stage);
        Assert.NotEqual(heard.Started, news.Started);
        Assert.Empty((await after.NewsAsync(news.Version, TimeSpan.Zero, default)).Sales);
    }

    private sealed class SetClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
