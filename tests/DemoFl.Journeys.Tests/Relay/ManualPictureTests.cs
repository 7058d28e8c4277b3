using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>
/// Checks that real processes show what the manual's screenshots are about. scripts/docs pictures sets DEMOFL_SCREENSHOTS to save them.
/// </summary>
[Collection(ChromiumCollection.Name)]
[Long]
public sealed class ManualPictureTests(Chromium chromium) : IDisposable
{
    private static readonly string[] Hospitals = ["central", "east", "harbour", "lakeside", "north", "south", "university", "west"];
    private static readonly BrowserNewContextOptions WideScreen = new()
    {
        ViewportSize = new() { Width = 1440, Height = 900 },
    };

    private readonly TrialSites _sites = new();

    [BrowserFact(Explicit = true)]
    public async Task Console_InTheMiddleOfARound_HasTheJobItsSitesAndItsCurves()
    {
        var console = await StartTrainingAsync();
        string moment = await MiddleOfARoundAsync(console);

        // The live page would move on between the two screenshots.
        await using var still = await chromium.OpenAsync(console, WideScreen, async context =>
        {
            await context.RouteAsync(console.ToString(), route => route.FulfillAsync(new() { ContentType = "text/html", Body = moment }));
            await context.RouteAsync("**/*.js", route => route.FulfillAsync(new() { ContentType = "text/javascript", Body = "" }));
        });

        await SaysAsync(still.Page.Locator("#job-list"), "pilot");
        await CountsAsync(still.Page.Locator("#map .node"), Hospitals.Length);
        await SaysAsync(still.Page.Locator("#accuracy"), "%");
        await SaveAsync(still.Page, "console");
        var curves = await still.Page.Locator(".curves").BoundingBoxAsync();
        var mapAndCurves = new Clip
        {
            Y = curves!.Y - 16,
            Width = 1440,
            Height = curves.Height + 32,
        };
        await SaveAsync(still.Page, "console-overview", mapAndCurves);
    }

    [BrowserFact(Explicit = true)]
    public async Task OwnerPage_WithTheTutorialsPlan_RatesTheRequest()
    {
        await _sites.StartAsync(pageOrigin: new Uri("https://north.example"));
        await _sites.SubmitAsync("trial", OwnerPageTests.Trial);
        await using var steward = await chromium.OpenAsync(
            _sites.Page,
            new()
            {
                ViewportSize = new() { Width = 1000, Height = 700 },
            }
        );
        steward.Expected = "status of 401";

        await steward.Page.GetByLabel("Your sign-in key").FillAsync(_sites.Key);
        await steward.Page.Keyboard.PressAsync("Enter");
        await steward.Page.GetByRole(AriaRole.Link, new() { Name = "Request 1" }).ClickAsync();

        await SaysAsync(steward.Page.Locator("#request"), "Medium risk");
        await SaveAsync(steward.Page, "owner-page");
    }

    [BrowserFact(Explicit = true)]
    public async Task Viewer_AfterARun_ShowsTheSpansOfARound()
    {
        string[] job = ["--set=parties=3", "--set=processes=3", "--set=rounds=5", "--folder", _sites.Folder["run"]];
        string[] run = [Started.Host, TestedProgram.Path, "run", .. job];
        using var telemetry = new Started(Started.Command(Path.Combine(Repository.Root, "tools", "docs", "telemetry.sh"), run));
        string line = await telemetry.LineAsync(line => line.StartsWith("The viewer stays at", StringComparison.Ordinal));
        var signIn = new Uri(line.Split(' ').Single(word => word.StartsWith("http:", StringComparison.Ordinal)));
        await using var viewer = await chromium.OpenAsync(
            signIn,
            new()
            {
                ViewportSize = new() { Width = 1280, Height = 860 },
            }
        );

        await viewer.Page.GetByText("Traces", new() { Exact = true }).First.ClickAsync();
        await viewer.Page.GetByText("demofl-server: round").Last.ClickAsync();

        foreach (string span in new[] { "upload", "fetch", "train", "mask", "send", "closing", "commit" })
        {
            await viewer.Page.GetByText(span, new() { Exact = true }).First.WaitForAsync();
        }

        await CountsAsync(viewer.Page.GetByText("train", new() { Exact = true }), 3);
        await SaveAsync(viewer.Page, "trace");
    }

    public void Dispose() => _sites.Dispose();

    /// <returns>The address of the service's console.</returns>
    private async Task<Uri> StartTrainingAsync()
    {
        var server = _sites.Start("server --service --port 0 --http-port 0 --admin-token-file token");
        var listening = await TrialSites.EventAsync(server, "listening");
        foreach (string name in Hospitals)
        {
            _sites.Start($"node --server {listening["address"]} --name {name} --keys {name} --data generated --stay --train-unasked");
        }

        _sites.Folder.Write("job.yaml", $"model: mlp:128\ndata: generated\nparties: {Hospitals.Length}\nrounds: 60\nepochs: 5\nlr: 0.002");
        await _sites.RunAsync($"job submit job.yaml --name pilot --server {listening["address"]} --token-file token");
        return new Uri($"{listening["pages"]}");
    }

    /// <returns>The page's markup when the curves have a shape, and some of a round's updates have arrived.</returns>
    private async Task<string> MiddleOfARoundAsync(Uri console)
    {
        await using var live = await chromium.OpenAsync(console, WideScreen);
        var markup = await live.Page.WaitForFunctionAsync(
            """
            () => {
              const [, round, arrived] = document.getElementById('detail').textContent.match(/Round (\d+): (\d+) of/) ?? []
              return round > 13 && arrived >= 2 && arrived <= 6 && '<!doctype html>' + document.documentElement.outerHTML
            }
            """
        );
        return await markup.JsonValueAsync<string>();
    }

    private static async Task SaveAsync(IPage page, string name, Clip? part = null)
    {
        if (Environment.GetEnvironmentVariable("DEMOFL_SCREENSHOTS") is { } folder)
        {
            await page.Mouse.MoveAsync(0, 0);
            await page.ScreenshotAsync(
                new()
                {
                    Path = Path.Combine(folder, $"{name}.png"),
                    FullPage = true,
                    Clip = part,
                }
            );
        }
    }
}
