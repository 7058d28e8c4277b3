using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Console.Tests;

[Collection(ChromiumCollection.Name)]
public sealed class JobPageTests(Chromium chromium)
{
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
        await SaysAsync(page.Locator(".result tbody"), "<b>age</b>61.23rare–");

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
