using DemoFl.Relay.Jobs;
using DemoFl.V1;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>Each kind of job is shown in its own words. If DEMOFL_SCREENSHOTS names a folder, the views are saved there.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class JobKindTests(Chromium chromium)
{
    private const string TrainingWords = @"(?i)\btrain|learning|update";

    [BrowserFact]
    public async Task RunningJob_OfEachKind_HasItsOwnWordsAndNumbers()
    {
        await using var service = await StoredService.StartAsync();
        (string Task, string? Unit, string Kind, string Heading, string Detail, string Card)[] kinds =
        [
            ("training", "round", "Training", "Learning: 12 of 60 rounds done", "Round 13: 3 of 3", "Model quality"),
            ("training", "round", "Evaluation", "Learning: 12 of 60 rounds done", "Evaluating the model: 3 of 3", "Model quality"),
            ("trees", "boosting round", "trees", "Growing trees: 12 of 60 boosting rounds done", "3 of 3", "Model quality"),
            ("functions", "call", "functions", "Answering call 13", "3 of 3", "What the server learns"),
            ("evaluate", null, "evaluate", "Evaluating models", "3 of 3", "What the server learns"),
            ("cox", null, "cox", "Answering a query", "3 of 3", "What the server learns"),
            ("study", "question", "study", "Asking question 13 of 60", "3 of 3", "What the server learns"),
        ];
        foreach (var (task, unit, kind, heading, detail, card) in kinds)
        {
            var made = new MadeFederation(3)
            {
                TaskName = task,
                Unit = unit,
                RoundKind = kind,
            };
            await using var watched = await chromium.OpenAsync(service.Listener.Pages!, prepare: made.AnswerAsync);
            var page = watched.Page;
            await SaysAsync(page.Locator("#headline"), heading);
            Assert.StartsWith(detail, await watched.Detail.InnerTextAsync(), StringComparison.Ordinal);
            await SaysAsync(page.Locator("#curves-title"), card);
            await CountsAsync(page.Locator("#numbering:visible"), unit is null ? 0 : 1);
            await CountsAsync(page.Locator("#progress:visible"), unit is null or "call" ? 0 : 1);
            await SaysAsync(page.Locator("#map .number"), unit is null ? "2" : "13");
            if (task != "training")
            {
                Assert.DoesNotMatch(TrainingWords, await page.Locator("main").InnerTextAsync());
            }

            await LookAsync(page, $"running-{kind}");
        }
    }

    [BrowserFact]
    public async Task SuspendedJob_WhileAnotherRuns_NamesThatJobUnlessItIsPrivate()
    {
        await using var service = await StoredService.StartAsync();
        var store = service.Listener.Current.Jobs!.Store;
        var suspended = new JobEntry
        {
            Number = 4,
            State = JobState.Waiting,
            Waiting = StoredWaits.Suspended,
        };
        store.Take(
            new JobEntry(suspended)
            {
                IsDriven = true,
                IsQuery = true,
                Settings = { ["task"] = "functions" },
                Progress = new()
                {
                    Done = 3,
                    Total = 1000,
                    Unit = "call",
                },
            }
        );
        store.Take(new JobEntry(suspended) { Number = 5 });
        await using var watched = await chromium.OpenAsync(service.Listener.Pages!);
        var list = watched.Page.Locator("#job-list");
        await SaysAsync(list, "waits: suspended until its next turn");

        store.Take(new JobEntry { Number = 6, State = JobState.Running });
        await SaysAsync(list, "functionswaits: suspended between calls while job 6 runs3 calls");
        await SaysAsync(list, "waits: suspended while job 6 runs");

        store.Take(
            new JobEntry
            {
                Number = 6,
                State = JobState.Running,
                Author = "eve",
                Settings = { ["readers"] = "eve" },
            }
        );
        await SaysAsync(list, "waits: suspended while a private job runs");

        store.Take(new JobEntry(suspended) { Number = 5, State = JobState.Running });
        await SaysAsync(list, "while job 5 runs");
        Assert.Equal("runs", await list.Locator("[aria-current] td").Nth(1).InnerTextAsync());
    }

    [BrowserFact]
    public async Task Service_WithRealSites_NamesThemOnPagesAndInLogsAndShowsAWaitingJobOfFunctions()
    {
        using var sites = new TrialSites();
        var listening = await TrialSites.EventAsync(
            sites.Start("server --service --port 0 --http-port 0 --admin-token-file token"),
            "listening"
        );
        string server = $"--server {listening["address"]}";
        await sites.RunAsync("data example trial");
        await sites.RunAsync("data describe trial/north.csv --target died --out schema.json");
        foreach (string site in new[] { "north", "east", "south" })
        {
            sites.Start($"node {server} --name {site} --data trial/{site}.csv --stay --no-book --allow trees --allow statistics");
        }

        await SubmitAsync("model: trees\nrounds: 2", " --wait");
        await SubmitAsync("task: statistics", " --wait");
        string log = await sites.RunAsync($"job logs 1 --with-text {server} --token-file token");
        var election = log.Split('\n').Select(line => JsonNode.Parse(line)!).First(line => $"{line["event"]}" == "leadersSeated");
        Assert.All(election["leaders"]!.AsArray(), id => Assert.Matches($@"(north|east|south) \({id}\)", $"{election["text"]}"));

        await using var watched = await chromium.OpenAsync(new Uri($"{listening["pages"]}"));
        var page = watched.Page;
        foreach (int job in new[] { 1, 2 })
        {
            await page.EvaluateAsync($"location.hash = 'job={job}'");
            await SaysAsync(page.Locator("#job-page h1"), $"Job {job}");
            await SaysAsync(page.Locator("#summary"), "siteseast, north, south");
            await LookAsync(page, $"finished-{job}");
        }

        Directory.CreateDirectory(sites.Folder["code"]);
        sites.Folder.Write("code/sites.py", "def count(table):\n    return len(table)\n");
        await SubmitAsync("task: functions\ncode: code");
        await page.EvaluateAsync("location.hash = ''");
        await SaysAsync(page.Locator("#headline"), "Job 3 waits");
        await SaysAsync(page.Locator("#steps"), "Sites run the function");
        await LookAsync(page, "waiting-functions");
        Assert.DoesNotMatch($"{TrainingWords}|Model quality", await page.Locator("#run").InnerTextAsync());

        Task SubmitAsync(string job, string options = "")
        {
            sites.Folder.Write("job.yaml", $"schema: schema.json\nparties: 3\nelection-window: 50ms\nheartbeat: 10s\n{job}");
            return sites.RunAsync($"job submit job.yaml {server} --token-file token{options}");
        }
    }

    private static async Task LookAsync(IPage page, string name)
    {
        if (Environment.GetEnvironmentVariable("DEMOFL_SCREENSHOTS") is { } folder)
        {
            await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}.png"), FullPage = true });
        }
    }
}
