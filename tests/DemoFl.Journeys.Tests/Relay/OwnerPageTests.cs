using System.Diagnostics;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>
/// A steward decides behind nginx, and an analyst watches the console. If DEMOFL_SCREENSHOTS names a folder, each view is saved there.
/// </summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class OwnerPageTests(Chromium chromium) : IDisposable
{
    internal const string Trial = """
        task: study
        purpose: Survival under the new drug
        sites: [north, east, south]
        questions:
          baseline: {task: table-one, by: arm, columns: [age, stage, marker]}
          curves: {task: survival, formula: "Surv(days, died) ~ arm"}
          adjusted: {task: cox, formula: "Surv(days, died) ~ arm + age + stage + log(marker)"}
        """;

    private const string Markup = """
        task: study
        purpose: <i>why</i><img src=x onerror=alert(1)>
        sites: [north, east, south]
        questions:
          model: {task: regression, formula: "age ~ `<i>sex</i>`"}
          score: {task: validate, outcome: died, score: 0.04 * age - 3, score-type: link, where: "`<i>sex</i>` == 'male'"}
          nobody: {task: table-one, columns: [arm], where: age > 80 and days < 5}
        """;

    private readonly TrialSites _sites = new();
    private IPage _page = null!;
    private IPage _console = null!;

    [ProxiedBrowserFact]
    public async Task Steward_InABrowser_DecidesAndTheJobsFollow()
    {
        using var proxy = new Nginx();
        await _sites.StartAsync(proxy.Origin);
        await proxy.StartAsync(_sites.Page);
        await _sites.SubmitAsync("trial", Trial);
        await using var steward = await chromium.OpenAsync(proxy.Page, new() { IgnoreHTTPSErrors = true }, context =>
            context.Clock.InstallAsync()
        );
        await using var analyst = await chromium.OpenAsync(_sites.Console, prepare: context => context.Clock.InstallAsync());
        _page = steward.Page;
        _console = analyst.Page;
        steward.Expected = "status of 40";
        analyst.Expected = "status of 502";

        await SignInAsync();
        steward.Expected = "status of 502";
        await OutlastTheProxysErrorsAsync(proxy);
        steward.Expected = "status of 40";
        await ReadDenyAndRevokeAsync();
        await ApproveAChangedRequestAsync();
        await ApproveMarkupAsync();
        await RevokeAnApprovalAsync();
        await ReadAWithdrawnRequestAsync();
        await ReadThePanelsAsync();

        await _sites.RunAsync("node steward maria --remove --config node.yaml");
        await CountsAsync(_page.Locator("#sign-in:visible"), 1);
        Assert.DoesNotContain("north", await _page.ContentAsync(), StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task Steward_InABrowser_PausesResumesAndLeavesAJob()
    {
        await _sites.StartAsync(new Uri("https://north.example"));
        await using var steward = await chromium.OpenAsync(_sites.Page, prepare: context => context.Clock.InstallAsync());
        await using var analyst = await chromium.OpenAsync(_sites.Console, prepare: context => context.Clock.InstallAsync());
        _page = steward.Page;
        _console = analyst.Page;
        await _page.GetByLabel("Your sign-in key").FillAsync(_sites.Key);
        await _page.Keyboard.PressAsync("Enter");
        await ShowsAsync(_page, "#link", "Connected");

        await ClickAsync("Pause the node");
        await LookAsync(_page, "pause");
        await ClickAsync("Back");
        Assert.Contains(
            "\"paused\":false",
            (await _sites.RunAsync("node leave --config node.yaml")).Replace(" ", ""),
            StringComparison.Ordinal
        );
        await ConfirmAsync("Pause the node", "pause");
        await ShowsAsync(_page, "#paused:visible", "Your node is paused");
        await ShowsAsync(_console, "#online-list", "paused by its owner");

        await _sites.SubmitAsync("<i>long</i>", "model: mlp:2\nrounds: 100000\nsites: [north, east, south]");
        await ShowsAsync(_console, "body", "north (its owner has paused the node)");
        await LookAsync(_page, "paused");
        await LookAsync(_console, "console-paused");
        await ConfirmAsync("Resume the node", "resume");
        await ShowsAsync(_page, "#title", "1 request waits");
        await CountsAsync(_page.Locator("#paused:visible"), 0);
        await _page.Locator("#list a").ClickAsync();
        await DecideAsync("Approve");
        await _page.Locator("nav").GetByText("Requests").ClickAsync();
        await ShowsAsync(_page, "#jobs", "<i>long</i>");
        await LookAsync(_page, "running");

        await ClickAsync("Leave job 1");
        await ShowsAsync(_page, "#consequence", "never answers it again");
        Assert.DoesNotContain("reveal", await _page.Locator("#consequence").InnerTextAsync(), StringComparison.Ordinal);
        await LookAsync(_page, "leave");
        await ClickAsync("Yes, leave");
        await ShowsAsync(_page, "#refusals", "its owner has left job 1");
        await ShowsAsync(_page, "#idle:visible", "no job");
        await ShowsAsync(_page, "#link", "Connected");
        await ShowsAsync(_console, "body", "north (refused: its owner has left the job)");
        await OpenAsync("Decisions", "Past decisions");
        foreach (string action in new[] { "Paused", "Resumed", "Left" })
        {
            await ShowsAsync(_page, "#panels", $"{action} by maria");
        }
    }

    public void Dispose() => _sites.Dispose();

    private async Task SignInAsync()
    {
        await _page.GetByLabel("Your sign-in key").FillAsync("wrong");
        await _page.Keyboard.PressAsync("Enter");
        await ShowsAsync(_page, "#sign-in", "This key is wrong");
        await LookAsync(_page, "sign-in");
        await _page.GetByLabel("Your sign-in key").FillAsync(_sites.Key);
        await _page.Keyboard.PressAsync("Enter");
        await ShowsAsync(_page, "#title", "1 request waits");
        await ShowsAsync(_page, "#link", "Connected");
        await LookAsync(_page, "requests");
    }

    private async Task OutlastTheProxysErrorsAsync(Nginx proxy)
    {
        proxy.Fail();
        await ShowsAsync(_page, "#problem", "(HTTP 502) Last update");
        Assert.DoesNotMatch("Connected|waits", await _page.Locator("body").InnerTextAsync());
        await LookAsync(_page, "stale");
        proxy.Recover();
        await ShowsAsync(_page, "#title", "1 request waits");

        await _page.RouteAsync("**/api/state*", _ => { }, new() { Times = 1 });
        await ShowsAsync(_page, "#title", "out of date");
        await _page.EvaluateAsync("dispatchEvent(new Event('hashchange'))");
        await ShowsAsync(_page, "#title", "1 request waits");
    }

    private async Task PauseBehindAFailingProxyAsync()
    {
        string asked = "";
        await _console.RouteAsync("**/operate/*", route =>
        {
            asked = route.Request.Url;
            return route.FulfillAsync(
                new()
                {
                    Status = 502,
                    ContentType = "text/html",
                    Body = "<html>Bad Gateway</html>",
                }
            );
        });
        await _console.EvaluateAsync("document.getElementById('token').value = 'any'; document.getElementById('hold').click()");

        // Advancing the page's clock would time the request out, and it is not repeated.
        var answer = _console.Locator("#answer", new() { HasText = "The server does not answer. (HTTP 502)" });
        await answer.WaitForAsync(new() { State = WaitForSelectorState.Attached, Timeout = (float)Started.Patience.TotalMilliseconds });
        Assert.EndsWith("/operate/hold?job=1", asked, StringComparison.Ordinal);
        await _console.UnrouteAllAsync();
    }

    private async Task ReadDenyAndRevokeAsync()
    {
        await ShowsAsync(_console, "#headline", "Job 1 waits for 1 owner");
        await ShowsAsync(_console, "#plans [data-state=deciding]", "north");
        await ShowsAsync(_console, "#plans", "Surv(days, died) ~ arm");
        await ShowsAsync(_console, "#plans", "Purpose: Survival under the new drug");
        await ShowsAsync(_console, "#plans .about", "0 of ");
        await ShowsAsync(_console, "#end", "End job 1");
        await PauseBehindAFailingProxyAsync();
        await CountsAsync(_console.Locator("#steps:visible, .curves:visible"), 0);
        await LookAsync(_console, "console-waits");

        await PressAsync("Tab", "Enter");
        await ShowsAsync(_page, "#request", "Survival under the new drug");
        await ShowsAsync(_page, "#questions:has(~ .buttons)", "log(marker)");
        await LookAsync(_page, "request");
        await PressAsync("Tab", "Tab", "Enter");
        await _page.Keyboard.InsertTextAsync("<i>Ask</i> the board");
        await ShowsAsync(_page, "#readers", "Every viewer");
        await LookAsync(_page, "deny");
        await PressAsync("Enter");
        await ShowsAsync(_console, "#plans [data-state=refused]", "<i>Ask</i> the board");

        await DecideAsync("Revoke");
        await ShowsAsync(_console, "#plans [data-state=deciding]", "north");
    }

    private async Task ApproveAChangedRequestAsync()
    {
        await ClickAsync("Approve");
        string[] rows = await File.ReadAllLinesAsync(_sites.Folder["north.csv"]);
        File.Move(_sites.Folder.Write("new.csv", string.Join('\n', rows[..^20])), _sites.Folder["north.csv"], overwrite: true);
        await ShowsAsync(_page, "#title", "This request has changed");
        await ClickAsync("Yes, approve");
        await ShowsAsync(_page, "#decide", "Nothing was decided");
        await ClickAsync("Back");

        await _page.Locator("#list a").ClickAsync();
        await ShowsAsync(_page, "#title", "Request 2");
        await CountsAsync(_page.Locator("#questions li"), 3);
        await DecideAsync("Approve");
        await ShowsAsync(_console, "#job-list [data-state=done]", "1 trial");
    }

    private async Task ApproveMarkupAsync()
    {
        await _sites.SubmitAsync("<i>plan</i>", Markup);
        await ShowsAsync(_console, "#plans", $"age ~ `{TrialSites.Column}`");
        await OpenAsync("Requests", "1 request waits");
        await _page.Locator("#list a").ClickAsync();
        await ShowsAsync(_page, "#request", "<i>why</i><img src=x onerror=alert(1)>");
        await ShowsAsync(_page, "#request", TrialSites.Column);
        await DecideAsync("Approve");
        await ShowsAsync(_console, "#job-list [data-state=incomplete]", "2 of 3 questions answered");
        await _console.Locator("#job-list [data-state=incomplete] a").ClickAsync();
        await ShowsAsync(_console, "#job-page [data-state=failed]", "nobody");
        await LookAsync(_console, "console-failed");
        await _console.GoBackAsync();

        // This job keeps waiting for a fourth party.
        await _sites.SubmitAsync("<i>job</i>", "purpose: <i>learn</i>\nparties: 4");
        await OpenAsync("Requests", "1 request waits");
        await _page.Locator("#list a").ClickAsync();
        await ShowsAsync(_page, "#request", "<i>job</i>");
        await DecideAsync("Approve");
        await OpenAsync("Requests", "Nothing waits");
        await ShowsAsync(_page, "#jobs", "<i>learn</i>");
        await LookAsync(_page, "running");
    }

    private async Task RevokeAnApprovalAsync()
    {
        await OpenAsync("Decisions", "Past decisions");
        await _page.Locator("#list a", new() { HasText = "Survival under the new drug" }).ClickAsync();
        await DecideAsync("Revoke");
        await _sites.SubmitAsync("again", Trial);
        await ShowsAsync(_console, "#plans [data-state=deciding]", "north");

        var log = (await _sites.RunAsync("node log --state state")).Split('\n').Select(line => JsonNode.Parse(line)!);
        Assert.Equal(
            ["denied", "revoked", "approved", "approved", "approved", "revoked"],
            log.Where(line => $"{line["by"]}" == "maria").Select(line => $"{line["outcome"]}")
        );
    }

    private async Task ReadAWithdrawnRequestAsync()
    {
        await OpenAsync("Requests", "1 request waits");
        await _page.Locator("#list a").ClickAsync();
        await _sites.StopAsync(4);
        await ShowsAsync(_page, "#request", "Its job has ended");
        await CountsAsync(_page.Locator("#request button"), 0);
        await LookAsync(_page, "withdrawn");
    }

    private async Task ReadThePanelsAsync()
    {
        await ReadAsync("Decisions", "Denied by maria", "Note: <i>Ask</i> the board");
        await ReadAsync("Sent", "380 of your rows", TrialSites.Column, "Job 1: trial", "Job 2: <i>plan</i>", " answers hidden in a sum");
        await ReadAsync("Data", "400 rows fits schema.json", "The table has changed", "Epsilon 0 of 10", "AUC");
        await ReadAsync("Policy", "at most 777 rounds a day", "has level strict");
        await ReadAsync("Warnings", "These stay at your site");

        async Task ReadAsync(string section, params string[] texts)
        {
            await _page.Locator("nav").GetByText(section).ClickAsync();
            foreach (string text in texts)
            {
                await ShowsAsync(_page, "#panels", text);
            }

            await LookAsync(_page, section.ToLowerInvariant());
        }
    }

    private async Task OpenAsync(string section, string title)
    {
        await _page.Locator("nav").GetByText(section).ClickAsync();
        await ShowsAsync(_page, "#title", title);
    }

    private Task ClickAsync(string button) => _page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    private Task DecideAsync(string action) => ConfirmAsync(action, action.ToLowerInvariant());

    private async Task ConfirmAsync(string button, string verb)
    {
        await ClickAsync(button);
        await ClickAsync($"Yes, {verb}");
        await CountsAsync(_page.Locator("dialog[open]"), 0);
    }

    private async Task PressAsync(params string[] keys)
    {
        foreach (string key in keys)
        {
            await _page.Keyboard.PressAsync(key);
        }
    }

    /// <summary>
    /// Waits for a text, and advances the page's clock meanwhile so that it polls sooner. No markup may have become an element.
    /// </summary>
    private static async Task ShowsAsync(IPage page, string selector, string text)
    {
        var waited = Stopwatch.StartNew();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(150));
        while (!string.Concat(await page.Locator(selector).AllTextContentsAsync()).Contains(text, StringComparison.Ordinal))
        {
            if (waited.Elapsed > Started.Patience)
            {
                Assert.Fail($"{selector} lacks '{text}'. The page says: {await page.Locator("body").InnerTextAsync()}");
            }

            await page.Clock.FastForwardAsync(2000);
            await pace.WaitForNextTickAsync();
        }

        Assert.Equal(0, await page.Locator("i, [onerror]").CountAsync());
    }

    internal static async Task LookAsync(IPage page, string name)
    {
        foreach (int width in new[] { 360, 1000 })
        {
            await page.SetViewportSizeAsync(width, 700);
            Assert.True(await page.EvaluateAsync<int>("document.documentElement.scrollWidth") <= width, $"'{name}' is wider than {width}.");
            if (Environment.GetEnvironmentVariable("DEMOFL_SCREENSHOTS") is { } folder)
            {
                await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{width}-{name}.png"), FullPage = true });
            }
        }
    }
}
