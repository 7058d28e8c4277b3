using System.Net;
using DemoFl.Marketplace.Desk;
using DemoFl.Marketplace.Pages;

namespace DemoFl.Marketplace.Tests;

[Slow]
public sealed class AccessTests : FolderTests
{
    [Fact]
    public async Task Roster_AdmitsAnInvitationOnceAndForgetsARemovedAccount()
    {
        string? path = null;
        await using var market = await TriedMarket.OpenAsync(clinics: 0, configure: settings => settings with { Roster = path });
        await market.LeaveAsync(market.Buyer);
        await market.StopServerAsync();
        path = Folder.Write("roster", "# members\nclinic\n");
        Assert.Contains(
            ":2 is not an account",
            (await Assert.ThrowsAsync<InvalidDataException>(market.StartServerAsync)).Message,
            StringComparison.Ordinal
        );
        File.Delete(path);
        string code = new MarketRoster(path, TimeProvider.System).Invite();
        Assert.DoesNotContain(code, await File.ReadAllTextAsync(path), StringComparison.Ordinal);
        await market.StartServerAsync();

        var invited = market.Join("invited", code);
        await market.Until(invited, m => m.Problem is null);
        await market.Until(market.Join("second", code), m => m.Problem!.Contains($"{m.Account} is not on", StringComparison.Ordinal));
        Assert.Equal($"{invited.Account} # invited\n", await File.ReadAllTextAsync(path));
        using var web = new HttpClient { BaseAddress = market.Server.Address };
        Assert.Equal(HttpStatusCode.Unauthorized, (await web.GetAsync("v1/tables")).StatusCode);
        File.Delete(path);
        await Assert.ThrowsAsync<InvalidDataException>(() => invited.OthersAsync(default));
    }

    [Fact]
    public async Task Server_CallsBeyondItsRateLimit_Get429()
    {
        var settings = new MarketSettings { Folder = Folder.Path, RateLimit = 1 };
        await using var server = await MarketServer.StartAsync(settings, _ => { }, TimeProvider.System, default);
        using var web = new HttpClient { BaseAddress = server.Address };
        var answers = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => web.GetAsync("v1/market")));
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.TooManyRequests], answers.Select(a => a.StatusCode).Distinct().Order());
    }

    [Fact]
    public async Task Sessions_SurviveAnotherMembersSignInAndEndWithPasswordOrPerson()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await MemberPages.StartAsync(market.Buyer, IPAddress.Loopback, 0, null, _ => { });
        await using var others = await MemberPages.StartAsync(market.Join("other"), IPAddress.Loopback, 0, null, _ => { });
        var browser = new CookieContainer();
        using PageClient ana = new(pages, browser),
            beside = new(others, browser),
            ben = new(pages),
            phone = new(pages);
        await ana.SignUpAsync("Ana");
        await beside.SignUpAsync("Ana");
        await ana.SignUpAsync("Ben");
        await ben.CallAsync("POST", "session", new { name = "Ben", password = PageClient.Password });
        await phone.CallAsync("POST", "session", new { name = "Ben", password = PageClient.Password });

        const string Next = "a newer password";
        await Assert.ThrowsAsync<HttpRequestException>(() =>
            ben.CallAsync("PUT", "session/password", new { current = Next, password = Next })
        );
        await ben.CallAsync("PUT", "session/password", new { current = PageClient.Password, password = Next });
        await Assert.ThrowsAsync<HttpRequestException>(() => phone.CallAsync("GET", "people"));
        await phone.CallAsync("POST", "session", new { name = "Ben", password = Next });

        string self = $"people/{(await ben.CallAsync("GET", "people")).AsArray().Single(p => (bool)p!["isYou"]!)!["id"]}";
        await Assert.ThrowsAsync<HttpRequestException>(() => ben.CallAsync("DELETE", self));
        await ana.CallAsync("DELETE", self);
        await Assert.ThrowsAsync<HttpRequestException>(() => ben.CallAsync("GET", "people"));
    }
}
