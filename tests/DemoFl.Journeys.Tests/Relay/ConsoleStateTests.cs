using DemoFl.V1;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>The console shows a job's true state, and offers only what its user can do.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class ConsoleStateTests(Chromium chromium)
{
    /// <summary>Draws two readings a second apart, of which the second is of a job that has received more and sent less.</summary>
    private const string DrawTwoJobs = """
        async () => {
          const { drawLoad } = await import(new URL('traffic.js', document.querySelector('script[type=module]').src))
          drawLoad({ offset: 0, load: { traffic: { up: 100, down: 9000 }, queues: [] } })
          drawLoad({ offset: 1000, load: { traffic: { up: 200, down: 50 }, queues: [] } })
          return document.getElementById('traffic').textContent
        }
        """;

    [BrowserFact]
    public async Task Traffic_WhenAnotherJobBegins_IsNotNegative()
    {
        await using var service = await StoredService.StartAsync();
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);

        Assert.DoesNotMatch(@"[-−]\d", await watched.Page.EvaluateAsync<string>(DrawTwoJobs));
    }

    [BrowserFact]
    public async Task SignIn_ThatIsNotNeeded_CanBeClosed()
    {
        await using var service = await StoredService.StartAsync();
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);

        await watched.Page.Locator("#manage").ClickAsync();
        await watched.Page.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();

        await CountsAsync(watched.Page.Locator("#sign-in:visible"), 0);
    }

    [BrowserFact]
    public async Task Job_OfFunctions_OffersNoRetry()
    {
        await using var service = await StoredService.StartAsync();
        await service.Listener.Current.Jobs!.Store.ChangeAsync(2, job => new JobEntry(job) { IsDriven = true, IsQuery = true });
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);

        await SignInAsync(watched.Page, "analyst");

        await CountsAsync(watched.Page.GetByLabel("Delete job 2"), 1);
        await CountsAsync(watched.Page.GetByLabel("Retry job 2"), 0);
    }

    [BrowserFact]
    public async Task JobPage_ForAViewer_HasNoButtons()
    {
        await using var service = await StoredService.StartAsync();
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);

        await SignInAsync(watched.Page, "viewer");
        await watched.Page.EvaluateAsync("location.hash = 'job=3'");

        await SaysAsync(watched.Page.Locator("#job-page"), "Only analysts and administrators can download");
        await CountsAsync(watched.Page.Locator("#job-page button"), 0);
    }

    [BrowserFact]
    public async Task JobPage_WhileItsTrainingWaits_OffersTheLastModel()
    {
        await using var service = await StoredService.StartAsync();
        var waiting = new JobEntry { Author = "alice", Waiting = "north is offline" };
        await service.Listener.Current.Jobs!.Store.AddAsync(waiting, source: null, DateTimeOffset.UtcNow);
        Directory.CreateDirectory(service.Folder["jobs", "0004", "checkpoints"]);
        service.Folder.Write("jobs/0004/checkpoints/round-000003.safetensors", "weights");
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);
        var page = watched.Page;

        await SignInAsync(page, "analyst");
        await page.EvaluateAsync("location.hash = 'job=4'");
        var download = await page.RunAndWaitForDownloadAsync(() => page.GetByText("checkpoints/round-000003").ClickAsync());

        Assert.Equal("weights", await File.ReadAllTextAsync(await download.PathAsync()));
    }

    [BrowserFact]
    public async Task Settings_WithAMap_AreShownAsInAJobFile()
    {
        const string Stored = """{"seed":9007199254740993,"towns":["Z\u00FCrich","a, b","[0,20)",""]}""";
        await using var service = await StoredService.StartAsync();
        await service.Listener.Current.Jobs!.Store.ChangeAsync(1, job => new JobEntry(job) { Settings = { ["config"] = Stored } });
        await using var watched = await chromium.OpenAsync(new Uri($"{service.Listener.Pages}#job=1"));

        await SaysAsync(watched.Page.Locator("#settings"), "{seed: 9007199254740993, towns: [Zürich, 'a, b', '[0,20)', '']}");
    }

    [BrowserFact]
    public async Task Plan_WithCurvesAndFiguresBySite_IsToldTrulyToItsOwnerAndItsAnalyst()
    {
        using var sites = new TrialSites();
        await sites.StartAsync(new Uri("https://north.example"), forProjects: true);
        await using var steward = await chromium.OpenAsync(sites.Page);
        await using var analyst = await chromium.OpenAsync(sites.Console);
        var owner = steward.Page;
        await owner.GetByLabel("Your sign-in key").FillAsync(sites.Key);
        await owner.Keyboard.PressAsync("Enter");
        await sites.SubmitAsync("trial", $"by-site: true\n{OwnerPageTests.Trial}");

        await SaysAsync(owner.Locator("#list .gist"), "Table 1 of age");
        await SaysAsync(owner.Locator("#list .about"), "from admin");
        await SaysAsync(analyst.Page.Locator("#plans"), "columns: [age, stage, marker]");
        await ApproveAtAllAsync(sites);

        await SaysAsync(analyst.Page.Locator("#job-list [data-state=done]"), "1 trial");
        await analyst.Page.EvaluateAsync("location.hash = 'job=1'");
        var report = analyst.Page.FrameLocator(".result iframe").Locator("body");
        await SaysAsync(report, "og-rank");
        await SaysAsync(analyst.Page.Locator("#settings"), "columns: [age, ");
        await Assertions.Expect(report.Locator("h1:has-text('curves') ~ figure svg").First).ToBeVisibleAsync();
        await SaysAsync(report, "adds up the sites' sums");
        await SaysAsync(report, "The smallest coalition");
        await owner.Locator("nav").GetByText("Sent").ClickAsync();
        await SaysAsync(owner.Locator("#panels"), "1 answer with your site's own figures and its name");
    }

    [BrowserFact]
    public async Task Questions_ThatWaitInAProject_ShowTheirFormulasFiltersAndAnalyst()
    {
        using var sites = new TrialSites();
        await sites.StartAsync(new Uri("https://north.example"), forProjects: true);
        sites.Folder.Write("trial.yaml", "purpose: Explore\nsites: [north, east, south]\nschema: schema.json\nends: 2999-12-31");
        await sites.RunAsync($"project propose trial.yaml {sites.Connection}");
        await ApproveAtAllAsync(sites);
        await using var steward = await chromium.OpenAsync(sites.Page);
        await steward.Page.GetByLabel("Your sign-in key").FillAsync(sites.Key);
        await steward.Page.Keyboard.PressAsync("Enter");

        // Each filter leaves out one of north's patients from the first answer.
        const string Question = "project: trial\ntask: regression\nformula: age ~ arm\n";
        sites.Folder.Write("all.yaml", Question);
        await sites.RunAsync($"job submit all.yaml --wait {sites.Connection}");
        string[] filters = ["days != 1304", "days != 707"];
        foreach (string filter in filters)
        {
            await sites.SubmitAsync("ages", $"{Question}where: {filter}");
        }

        foreach (string filter in filters)
        {
            var request = steward.Page.Locator("#list a", new() { HasText = filter });
            await SaysAsync(request, "age ~ arm");
            await SaysAsync(request, ": a question");
            await SaysAsync(request, "from admin");
        }
    }

    private static async Task ApproveAtAllAsync(TrialSites sites)
    {
        foreach (string state in new[] { "state", "east", "south" })
        {
            await sites.RunAsync($"approve 1 --state {state} --show --wait 5m");
            await sites.RunAsync($"approve 1 --state {state}");
        }
    }

    private static async Task SignInAsync(IPage page, string role)
    {
        await page.Locator("#manage").ClickAsync();
        await page.GetByLabel("Access token").FillAsync(role);
        await page.Keyboard.PressAsync("Enter");
        await SaysAsync(page.Locator("#account"), role);
    }
}
