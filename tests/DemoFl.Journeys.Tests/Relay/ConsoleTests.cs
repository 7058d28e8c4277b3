using DemoFl.Identity;
using DemoFl.Protocol;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>The web console in a browser, on real federations that are held where a test looks at them.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class ConsoleTests(Chromium chromium)
{
    private const int Nodes = 5;
    private const string Token = "a token of thirty-two characters";

    [Journey]
    [BrowserFact]
    public async Task Console_FromTheFirstNodeToTheLastRound_SaysWhatIsGoingOn()
    {
        var gate = new Gate(new Round(2));
        await using var federation = await StartAsync(rounds: 2);
        await using var page = await chromium.OpenAsync(federation.Server.Pages!);
        await SaysAsync(page.Heading, "Waiting for nodes");

        federation.JoinAll(Enumerable.Range(0, Nodes).Select(_ => gate.Trainer()));
        await SaysAsync(page.Heading, "Learning: 1 of 2 rounds done");
        await SaysAsync(page.Detail, "Round 2: 0 of 5 parties have sent their masked update");
        await CountsAsync(page.Page.Locator("#map .node.training"), Nodes);
        await CountsAsync(page.Page.Locator("#map .seat:not(.vacant)"), 3);
        await SaysAsync(page.Page.Locator("#log"), "round 1 is committed, by 5 of 5 parties");

        gate.Open();
        await SaysAsync(page.Heading, "Done: 2 rounds committed");
        await CountsAsync(page.Page.GetByRole(AriaRole.Option), 2);
    }

    [BrowserFact]
    public async Task Console_WhenALeaderIsLost_ShowsWhoTakesItsSlot()
    {
        var gate = new Gate(new Round(1));
        await using var federation = await StartAsync(rounds: 1);
        await using var page = await chromium.OpenAsync(federation.Server.Pages!);
        var members = federation.JoinAll(Enumerable.Range(0, Nodes).Select(_ => gate.Trainer()));
        var leaders = (await federation.Events.WhenAsync<CoordinatorEvent.LeadersSeated>()).Leaders;
        await SaysAsync(page.Detail, "Round 1: 0 of 5");

        var lost = members.Single(m => m.Id == leaders.Seats[1].Holder);
        await lost.StopAsync();
        var replaced = await federation.Events.WhenAsync<CoordinatorEvent.Replaced>();
        string next = members.Single(m => m.Id == replaced.Holder).Options.Name;
        await SaysAsync(page.Page.Locator("#news"), $"{next} ({replaced.Holder}) takes slot 1");
        await CountsAsync(page.Page.Locator("#map .node.gone"), 1);
        string map = await page.Page.Locator("#map").GetAttributeAsync("aria-label") ?? "";
        Assert.Contains($"{next} holds slot 1", map, StringComparison.Ordinal);
        gate.Open();
        await SaysAsync(page.Heading, "Done");
    }

    [BrowserFact]
    public async Task Timeline_ByKeyboard_TellsOfEachRound()
    {
        await using var federation = await FinishedAsync(rounds: 3);
        await using var page = await chromium.OpenAsync(federation.Server.Pages!);
        var newest = page.Page.GetByRole(AriaRole.Option, new() { Selected = true });
        await SaysAsync(page.Page.Locator("#chosen"), "Round 3");
        await newest.FocusAsync();
        await page.Page.Keyboard.PressAsync("ArrowLeft");
        await SaysAsync(page.Page.Locator("#chosen"), "Round 2");
        await page.Page.Keyboard.PressAsync("Home");
        await SaysAsync(page.Page.Locator("#chosen"), "Round 1");
        Assert.Equal(await newest.GetAttributeAsync("aria-label"), await page.Page.EvaluateAsync<string>("document.activeElement.getAttribute('aria-label')"));
    }

    [BrowserFact]
    public async Task Page_OnAPhoneWithReducedMotion_FitsAndRests()
    {
        var gate = new Gate(new Round(1));
        await using var federation = await StartAsync(rounds: 1);
        await using var page = await chromium.OpenAsync(
            federation.Server.Pages!, new() { ViewportSize = new() { Width = 360, Height = 740 }, ReducedMotion = ReducedMotion.Reduce, ColorScheme = ColorScheme.Dark });
        federation.JoinAll(Enumerable.Range(0, Nodes).Select(_ => gate.Trainer()));
        await CountsAsync(page.Page.Locator("#map .node.training"), Nodes);
        Assert.Equal(360, await page.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        Assert.Equal(0, await page.Page.EvaluateAsync<int>("document.getAnimations().length"));
        gate.Open();
        await federation.CompleteAsync();
    }

    [BrowserFact]
    public async Task Operator_WithTheToken_HoldsTheRunAndLetsItGoOn()
    {
        var gate = new Gate(new Round(1));
        await using var federation = await StartAsync(rounds: 2);
        await using var page = await chromium.OpenAsync(federation.Server.Pages!);
        federation.JoinAll(Enumerable.Range(0, Nodes).Select(_ => gate.Trainer()));
        await SaysAsync(page.Detail, "Round 1");
        await page.Page.GetByText("Operate").ClickAsync();
        var hold = page.Page.GetByRole(AriaRole.Button, new() { Name = "Pause after this round" });
        page.Expected = "401";
        await page.Page.GetByLabel("Admin token").FillAsync("not the token");
        await hold.ClickAsync();
        await SaysAsync(page.Page.Locator("#answer"), "This requires the admin token");

        await page.Page.GetByLabel("Admin token").FillAsync(Token);
        await hold.ClickAsync();
        await SaysAsync(page.Page.Locator("#answer"), "The run pauses after");
        gate.Open();
        await SaysAsync(page.Heading, "Paused");
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Resume" }).ClickAsync();
        await SaysAsync(page.Heading, "Done");
    }

    [BrowserFact]
    public async Task Page_WhoseServerIsGone_SaysSoAndKeepsWhatItKnew()
    {
        var federation = await FinishedAsync(rounds: 1);
        await using var page = await chromium.OpenAsync(federation.Server.Pages!);
        await SaysAsync(page.Heading, "Done");
        page.Expected = "net::ERR_";
        await federation.DisposeAsync();
        await SaysAsync(page.Detail, "The server does not answer any more");
        await SaysAsync(page.Heading, "Done");
    }

    /// <summary>On a phone and on a screen, from a server that does not coordinate.</summary>
    [BrowserFact]
    public async Task Page_OfAServerThatFollows_SaysWhoCoordinatesAndWhoIsMissing()
    {
        await using var servers = await ThreeServers.StartAsync(Rules.JobOf(Rules.Of(Nodes, 1)));
        string coordinator = await servers.CoordinatorAsync();
        string[] others = [.. servers.Running.Keys.Where(n => n != coordinator)];
        await using var page = await chromium.OpenAsync(servers.Running[others[0]].Pages!);
        await SaysAsync(page.Heading, $"{coordinator} coordinates the run");
        var list = page.Page.Locator("#server-list li");
        await CountsAsync(list, 3);
        await SaysAsync(list.Filter(new() { HasText = coordinator }), "coordinates");

        await servers.EndAsync(others[1]);
        await SaysAsync(list.Filter(new() { HasText = others[1] }), "unreachable for");
        await SaysAsync(page.Page.Locator("#advice"), "two of three are left: the run stops if another fails");
        foreach (int width in new[] { 390, 1280 })
        {
            await page.Page.SetViewportSizeAsync(width, 900);
            Assert.Equal(width, await page.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        }
    }

    private static Task<Federation> StartAsync(int rounds) => Federation.StartAsync(
        Rules.Of(Nodes, rounds), with: s => s with { HttpPort = 0, AdminToken = new AdminToken(Token) });

    private static async Task<Federation> FinishedAsync(int rounds)
    {
        var federation = await StartAsync(rounds);
        federation.JoinAll(Nodes);
        await federation.CompleteAsync();
        return federation;
    }
}
