using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>A steward reads what the node's tables hold.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class TablePageTests(Chromium chromium)
{
    [BrowserFact]
    public async Task Data_OfATable_ShowsItsRowsColumnsAndDateWithoutAReload()
    {
        using var sites = new TrialSites();
        string table = sites.Folder.Write("north.csv", $"age,{TrialSites.Column}\n61,0\n72,1\n55,1\n");
        File.SetLastWriteTimeUtc(table, new DateTime(2024, 5, 6, 7, 8, 0, DateTimeKind.Utc));
        var server = sites.Start("server --service --port 0 --admin-token-file token");
        var address = (await TrialSites.EventAsync(server, "listening"))["address"];
        var node = sites.Start($"node --server {address} --data north.csv --stay --train-unasked --page 0");
        var page = new Uri($"{(await TrialSites.EventAsync(node, "page"))["address"]}");
        var key = JsonNode.Parse(await sites.RunAsync("node steward maria"))!["key"];

        await using var steward = await chromium.OpenAsync(page, new() { TimezoneId = "UTC" });
        steward.Expected = "status of 40";
        await steward.Page.GetByLabel("Your sign-in key").FillAsync($"{key}");
        await steward.Page.Keyboard.PressAsync("Enter");
        await steward.Page.Locator("nav").GetByText("Data").ClickAsync();

        var card = steward.Page.Locator("#panels .card", new() { HasText = "Table north.csv" });
        await SaysAsync(card.Locator("h3"), "3 rows and 2 columns");
        await SaysAsync(card.Locator("time"), "6 May 2024, 07:08");
        await SaysAsync(card, $"Columns: age, {TrialSites.Column}");
        if (Environment.GetEnvironmentVariable("DEMOFL_SCREENSHOTS") is { } folder)
        {
            await steward.Page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(folder, "table.png"), FullPage = true });
        }
    }
}
