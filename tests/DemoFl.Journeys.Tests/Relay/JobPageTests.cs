using DemoFl.Diagnostics;
using DemoFl.Reporting;
using DemoFl.Rounds.Reporting;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class JobPageTests(Chromium chromium)
{
    [BrowserFact]
    public async Task JobPage_StreamFallsSilentOrResultsFail_SaysSoAndRecovers()
    {
        const string KeepStream = "window.EventSource = class extends EventSource { constructor(url) { window.stream = super(url) } }";
        await using var service = await StoredService.StartAsync();
        await using var watched = await chromium.OpenAsync(new Uri(service.Listener.Pages!, "#job=1"), prepare: context =>
            Task.WhenAll(context.AddInitScriptAsync(KeepStream), context.Clock.InstallAsync())
        );
        var page = watched.Page;
        watched.Expected = "status of 502";
        await SaysAsync(page.Locator("#job-page"), "Job 1");

        await FailAsync("**/results.json", milliseconds: 3000);
        await page.EvaluateAsync("stream.onmessage = null");
        await FailAsync("**/console.json", milliseconds: 12_000);

        async Task FailAsync(string route, long milliseconds)
        {
            await page.RouteAsync(route, call => call.FulfillAsync(
                    new()
                    {
                        Status = 502,
                        ContentType = "text/html",
                        Body = "<hr>",
                    }
                ));
            await page.Clock.RunForAsync(milliseconds);
            await SaysAsync(page.Locator("#stale:visible"), "out of date");
            await page.UnrouteAsync(route);
            await page.Clock.FastForwardAsync(5000);
            await CountsAsync(page.Locator("#stale:visible"), 0);
        }
    }

    [BrowserFact]
    public async Task StoredJobs_OnAPhone_AreListedAndCompared()
    {
        await using var service = await StoredService.StartAsync();
        await using var watched = await chromium.OpenAsync(
            service.Listener.Pages!,
            new()
            {
                ViewportSize = new() { Width = 390, Height = 800 },
            }
        );
        var page = watched.Page;
        await SaysAsync(page.Locator("#job-list tr").First, "accuracy 75.0 %alice");
        await SaysAsync(page.Locator("#online-title"), "0 nodes online");
        service.Listener.Current.Jobs!.Store.Remove(3);
        await CountsAsync(page.Locator("#job-list tr"), 2);

        await page.GetByLabel("Select job 1").CheckAsync();
        await page.GetByLabel("Select job 2").CheckAsync();
        await page.GetByText("Compare jobs 1 and 2").ClickAsync();
        await SaysAsync(page.Locator("#summary"), "last accuracy25.0 %50.0 %");
        Assert.Equal(["batch1632"], await page.Locator("#differences tbody tr").AllTextContentsAsync());
        await SaysAsync(page.Locator("#settings details"), "parties3");
        await CountsAsync(page.Locator(".chart circle"), 4);
        await page.GetByRole(AriaRole.Spinbutton).FillAsync("2");
        await SaysAsync(page.Locator(".tree"), "age < 61?yes or missing: -0.5no: +0.25");
        await CountsAsync(page.Locator("main i"), 0);
        Assert.Equal(390, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
    }

    [BrowserFact]
    public async Task Results_FromAnotherMachine_AreShownOnlyWhileTheTokenIsValid()
    {
        await using var service = await StoredService.StartAsync();
        var address = new Uri(service.Listener.Pages!, "#job=3");
        await using var watched = await chromium.OpenAsync(address, new() { ExtraHTTPHeaders = [StoredService.ProxyHeader] });
        var page = watched.Page;
        await page.GetByLabel("Access token").FillAsync("analyst");
        await CountsAsync(page.Locator(".result"), 0);
        await page.Keyboard.PressAsync("Enter");
        await SaysAsync(page.FrameLocator(".result iframe").Locator("tbody"), "<b>age</b>61.23 rare–");

        var download = await page.RunAndWaitForDownloadAsync(() => page.GetByText("result.json").ClickAsync());
        Assert.Equal(
            await File.ReadAllTextAsync(service.Folder["jobs/0003/result.json"]),
            await File.ReadAllTextAsync(await download.PathAsync())
        );
        Assert.Matches("\"user\":\"alice\",\"action\":\"download\",\"job\":3", await File.ReadAllTextAsync(service.Folder["audit.jsonl"]));

        watched.Expected = "401";
        service.Listener.Tokens.Replace([]);
        await SaysAsync(page.Locator("#sign-in-reason"), "revoked");
        await CountsAsync(page.Locator(".result"), 0);
    }

    [BrowserFact]
    public async Task Result_StoredByThisReleaseOrTheThird_IsShownAsItsReport()
    {
        await using var service = await StoredService.StartAsync();
        const string Figure = "<svg class=\"figure\" viewBox=\"0 0 80 40\"><text>x</text></svg>";
        object?[][] rows =
        [
            ["stage", "0.125"],
            ["<i>II</i>", "12.5"],
        ];
        var result = new TaskResult("Model", [new("exact", "Exact", ["term"], [new object?[] { "hidden" }])])
        {
            Shown = [new("summary", "Terms", ["term", "ratio"], rows)],
            Diagnostics = [GeneralCodes.OfText("Few rows.")],
            Notes = ["Three sites."],
            Figure = Figure,
        };
        string earlier =
            $"<h1>Model</h1><p>Warning: Few rows.</p>{Figure}<h2>Terms</h2><div class=\"scroll\"><table>\n"
            + "<tr><th>term</th><th>ratio</th></tr>\n<tr><td>stage</td><td>0.125</td></tr>\n"
            + "<tr><td>&lt;i&gt;II&lt;/i&gt;</td><td>12.5</td></tr>\n</table></div>\n<p>Three sites.</p>";
        service.Folder.Write("jobs/0001/result.json", result.ToJson("cox").ToJsonString());
        service.Folder.Write("jobs/0001/result.html", PageHead.Around("Model", earlier));
        service.Folder.Write("jobs/0003/result.json", result.ToJson("cox").ToJsonString());
        service.Folder.Write("jobs/0003/result.html", result.ToPage());

        await using var watched = await chromium.OpenAsync(new Uri(service.Listener.Pages!, "#job=1,3"));
        var page = watched.Page;
        var frames = page.Locator(".result iframe");
        await CountsAsync(frames, 2);
        foreach (var frame in await frames.AllAsync())
        {
            var report = frame.ContentFrame.Locator("body");
            await SaysAsync(report, "Warning: Few rows.");
            await SaysAsync(report.Locator("table"), "termratio stage0.125 <i>II</i>12.5");
            await CountsAsync(report.Locator("svg.figure"), 1);
            await SaysAsync(report, "Three sites.");
            int height = await report.EvaluateAsync<int>("body => body.parentElement.offsetHeight");
            await Assertions.Expect(frame).ToHaveCSSAsync("height", $"{height + 1}px");
        }

        await CountsAsync(page.Locator(".diagnostic"), 0);
        var download = await page.RunAndWaitForDownloadAsync(() => frames.Last.ContentFrame.GetByText("LaTeX").ClickAsync());
        Assert.Equal(ResultLatex.Of(result, result.Shown[0]), await File.ReadAllTextAsync(await download.PathAsync()));
    }

    [BrowserFact]
    public async Task Result_WithMarkupOfItsOwn_RunsNoScriptAndHasNoToken()
    {
        await using var service = await StoredService.StartAsync();
        const string Body = "<details open ontoggle=\"this.textContent = 'ran'\"><summary>Model</summary></details>";
        service.Folder.Write("jobs/0003/result.html", $"<body>{Body}</body>");

        await using var watched = await chromium.OpenAsync(new Uri(service.Listener.Pages!, "#job=3"));
        watched.Expected = "inline event handler";
        var details = watched.Page.FrameLocator(".result iframe").Locator("details");

        const string Toggle = "details => { details.dispatchEvent(new Event('toggle')); return `${details.textContent} ${origin}` }";
        Assert.Equal("Model null", await details.EvaluateAsync<string>(Toggle));
    }

    [BrowserFact]
    public async Task Report_WithADiagnostic_ShowsItOnceAsTextWithItsCode()
    {
        await using var service = await StoredService.StartAsync();
        var report = DiagnosticJson.AddTo([], [TrainingCodes.FeatureConstant.Of("x", "<i>x</i> is constant")]);
        service.Folder.Write("jobs/0001/report.json", report.ToJsonString());

        await using var watched = await chromium.OpenAsync(new Uri(service.Listener.Pages!, "#job=1"));

        await CountsAsync(watched.Page.Locator(".diagnostic"), 1);
        await SaysAsync(watched.Page.Locator(".diagnostic"), "Warning: <i>x</i> is constant. [feature-constant]");
    }

    [Fact]
    public async Task Routes_ByOriginAndRole_AnswerAsDocumented()
    {
        await using var service = await StoredService.StartAsync();
        using var http = new HttpClient { BaseAddress = service.Listener.Pages };

        // Local without a token; then remote without a token, with a wrong one, as a viewer and as an analyst.
        Assert.Equal("200 200 200 200 200", await StatusesAsync("console.json"));
        Assert.Equal("200 401 401 200 200", await StatusesAsync("results.json"));
        Assert.Equal("200 401 401 200 200", await StatusesAsync("jobs/3"));
        Assert.Equal("200 401 401 200 200", await StatusesAsync("jobs/2/trees/0"));
        Assert.Equal("404 401 401 404 404", await StatusesAsync("jobs/4"));
        Assert.Equal("404 401 401 404 404", await StatusesAsync("console/drawing.svg"));
        Assert.Equal("401 401 401 403 200", await StatusesAsync("jobs/3/files/result.json"));
        Assert.Equal("401 401 401 403 404", await StatusesAsync("jobs/3/files/job.json"));

        service.Folder.Write("jobs/0001/report.json", "{");
        Assert.Contains("report.json is damaged", await http.GetStringAsync("jobs/1"), StringComparison.Ordinal);
        Assert.Contains("\"accuracy\":0.75", await http.GetStringAsync("results.json"), StringComparison.Ordinal);

        async Task<string> StatusesAsync(string route)
        {
            string?[] tokens = [null, null, "wrong", "viewer", "analyst"];
            return string.Join(
                ' ',
                await Task.WhenAll(
                    tokens.Select(
                        async (token, i) =>
                        {
                            using var request = new HttpRequestMessage(HttpMethod.Get, route);
                            request.Headers.Authorization = token is null ? null : new("Bearer", token);
                            if (i > 0)
                            {
                                request.Headers.Add(StoredService.ProxyHeader.Key, StoredService.ProxyHeader.Value);
                            }

                            using var response = await http.SendAsync(request);
                            return (int)response.StatusCode;
                        }
                    )
                )
            );
        }
    }
}
