using DemoFl.V1;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>If DEMOFL_SCREENSHOTS names a folder, the views are saved there.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class JobActionTests(Chromium chromium)
{
    private const string Wait = "2 of 3 parties joined; <i>north</i> is offline";

    private IPage _page = null!;

    [BrowserFact]
    public async Task Analyst_InTheConsole_RetriesStopsResumesAndDeletesHerJobs()
    {
        await using var service = await StoredService.StartAsync();
        var store = service.Listener.Current.Jobs!.Store;
        await store.AddAsync(new JobEntry { Author = "carol", Waiting = Wait }, source: null, DateTimeOffset.UtcNow);
        await store.ChangeAsync(4, job => new JobEntry(job) { State = JobState.Running });
        await store.ChangeAsync(3, job => new JobEntry(job)
        {
            RoundsCommitted = 10,
            RoundsWanted = 200,
            Reason = "the fit converged",
        });
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);
        _page = watched.Page;
        var rows = _page.Locator("#job-list tr");
        await SaysAsync(watched.Heading, "Job 4 waits");
        await SaysAsync(watched.Detail, Wait);
        await SaysAsync(rows.First, $"waits: {Wait}");
        await SaysAsync(_page.Locator("#jobs-about"), "1 job waiting.");
        await SaysAsync(rows.Nth(1), "done: the fit converged10 rounds");
        await CountsAsync(_page.Locator("#jobs ~ #servers"), 1);

        await SignInAsync("viewer");
        await CountsAsync(rows.Locator("button"), 0);
        await _page.Locator("#token").EvaluateAsync("field => { field.value = 'an admin token' }");
        await PressAsync("Sign out");
        Assert.Empty(await _page.Locator("#token").InputValueAsync());
        await SignInAsync("analyst");
        await SaysAsync(rows.Last, "carol");
        await CountsAsync(rows.Last.Locator("button"), 0);

        await PressAsync("Delete job 1");
        await SaysAsync(_page.Locator("#question"), "Delete job 1 (<i>trial</i> 1)?");
        await LookAsync("delete");

        // The focus is on "No".
        await _page.Keyboard.PressAsync("Enter");
        await ConfirmAsync("Retry job 1", "Job 1 is queued again as job 5.");
        await ConfirmAsync("Stop job 5", "Job 5 has ended.");
        await ConfirmAsync("Delete job 2", "Job 2 is deleted.");
        await CountsAsync(rows.GetByLabel("Select job 2"), 0);
        await LookAsync("jobs");

        await rows.Locator("[href='#job=5']").PressAsync("Enter");
        await SaysAsync(_page.Locator("#summary"), "stopped");
        await LookAsync("job");
        await ConfirmAsync("Resume job 5", "Job 5 is resumed.");
        await ConfirmAsync("Stop job 5", "Job 5 has ended.");

        // Somebody resumes the job while the question is open.
        watched.Expected = "status of 409";
        await PressAsync("Delete job 5");
        await store.ResumeAsync(5, DateTimeOffset.UtcNow);
        await PressAsync("Yes");
        await SaysAsync(_page.Locator("#job-notice[data-refused]"), "Job 5 is not finished.");
        Assert.Equal([1u, 3u, 4u, 5u], store.All.Select(job => job.Number));
        await CountsAsync(_page.Locator("i"), 0);
    }

    private Task PressAsync(string button) => _page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).PressAsync("Enter");

    private async Task ConfirmAsync(string button, string answer)
    {
        await PressAsync(button);
        await PressAsync("Yes");
        await SaysAsync(_page.Locator("#job-answer:visible"), answer);
    }

    private async Task SignInAsync(string role)
    {
        await PressAsync("Sign in to manage jobs");
        await _page.GetByLabel("Access token").FillAsync(role);
        await _page.Keyboard.PressAsync("Enter");
        await SaysAsync(_page.Locator("#account"), role);
    }

    private async Task LookAsync(string name)
    {
        if (Environment.GetEnvironmentVariable("DEMOFL_SCREENSHOTS") is { } folder)
        {
            await _page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"console-{name}.png") });
        }
    }
}
