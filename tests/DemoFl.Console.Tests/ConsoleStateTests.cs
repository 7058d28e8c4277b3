using DemoFl.V1;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Console.Tests;

/// <summary>The console shows a job's true state, and offers only what its user can do.</summary>
[Collection(ChromiumCollection.Name)]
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
    public async Task JobPage_ByRoleAndKind_OffersOnlyWhatCanBeDone()
    {
        await using var service = await StoredService.StartAsync();
        var store = service.Listener.Current.Jobs!.Store;
        await store.ChangeAsync(2, job => new JobEntry(job) { IsDriven = true, IsQuery = true });
        await store.AddAsync(new JobEntry { Author = "alice", Waiting = "north is offline" }, source: null, DateTimeOffset.UtcNow);
        Directory.CreateDirectory(service.Folder["jobs", "0004", "checkpoints"]);
        service.Folder.Write("jobs/0004/checkpoints/round-000003.safetensors", "weights");
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);
        var page = watched.Page;

        await page.Locator("#manage").ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();
        await CountsAsync(page.Locator("#sign-in:visible"), 0);

        await SignInAsync(page, "analyst");
        await CountsAsync(page.GetByLabel("Delete job 2"), 1);
        await CountsAsync(page.GetByLabel("Retry job 2"), 0);
        await page.EvaluateAsync("location.hash = 'job=4'");
        var download = await page.RunAndWaitForDownloadAsync(() => page.GetByText("checkpoints/round-000003").ClickAsync());
        Assert.Equal("weights", await File.ReadAllTextAsync(await download.PathAsync()));

        await page.Locator("#sign-out").ClickAsync();
        await SignInAsync(page, "viewer");
        await SaysAsync(page.Locator("#job-page"), "Only analysts and administrators can download");
        await CountsAsync(page.Locator("#job-page button"), 0);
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
        foreach (string state in new[] { "state", "east", "south" })
        {
            await sites.RunAsync($"approve 1 --state {state} --show --wait 5m");
            await sites.RunAsync($"approve 1 --state {state}");
        }

        await SaysAsync(analyst.Page.Locator("#job-list [data-state=done]"), "1 trial");
        await analyst.Page.EvaluateAsync("location.hash = 'job=1'");
        var curves = analyst.Page.Locator(".result", new() { HasText = "curves:" }).Last;
        await SaysAsync(curves, "og-rank");
        Assert.NotEqual(0, await curves.Locator("figure img").CountAsync());
        await owner.Locator("nav").GetByText("Sent").ClickAsync();
        await SaysAsync(owner.Locator("#panels"), "1 answer with your site's own figures and its name");
    }

    private static async Task SignInAsync(IPage page, string role)
    {
        await page.Locator("#manage").ClickAsync();
        await page.GetByLabel("Access token").FillAsync(role);
        await page.Keyboard.PressAsync("Enter");
        await SaysAsync(page.Locator("#account"), role);
    }
}
