using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>A steward reads the code of a job that needs her approval too. Nothing is approved, so nothing runs.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class CodePageTests(Chromium chromium)
{
    private const string Markup = "</pre><i>x</i><img src=x onerror=alert(1)>";
    private const string Name = "<img src=x onerror=alert(2)>.py";

    [BrowserFact]
    public async Task Request_MarkupInCodeAndNames_StaysText()
    {
        using var sites = new TrialSites();
        Directory.CreateDirectory(sites.Folder["code"]);
        sites.Folder.Write("code/train.py", $"# {Markup}\u202E\npass{new string(' ', 500)}; print(1)");
        sites.Folder.Write($"code/{Name}", "");
        byte[] header = [.. """{"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}"""u8];
        sites.Folder.Write("start.safetensors", [.. BitConverter.GetBytes((long)header.Length), .. header, 0, 0, 0, 0]);
        var server = sites.Start("server --port 0 --folder run --set code=code --set start=start.safetensors");
        var address = (await TrialSites.EventAsync(server, "listening"))["address"];

        // The node checks the interpreter's packages before it asks its owner.
        string python = sites.WritePython();

        // Without --stay, the node would end at the denial, perhaps before its page has shown it.
        string options = $"--data code:start.safetensors --code-python {python} --require-approval --page 0 --stay";
        var node = sites.Start($"node --server {address} {options}");
        var page = new Uri($"{(await TrialSites.EventAsync(node, "page"))["address"]}");
        var key = JsonNode.Parse(await sites.RunAsync("node steward maria"))!["key"];

        await using var steward = await chromium.OpenAsync(page);
        steward.Expected = "status of 40";
        await steward.Page.GetByLabel("Your sign-in key").FillAsync($"{key}");
        await steward.Page.Keyboard.PressAsync("Enter");
        await steward.Page.Locator("#list a").ClickAsync();
        await CountsAsync(steward.Page.Locator("#code pre"), 2);
        await CountsAsync(steward.Page.Locator("#code ~ .buttons button"), 2);

        string shown = await steward.Page.Locator("#code").InnerTextAsync();
        Assert.Contains($"{Markup}<U+202E>", shown, StringComparison.Ordinal);
        Assert.Contains(Name, shown, StringComparison.Ordinal);
        Assert.Equal(0, await steward.Page.Locator("i, [onerror]").CountAsync());
        Assert.True(await steward.Page.Locator("#code pre").Last.EvaluateAsync<bool>("pre => pre.scrollWidth <= pre.clientWidth"));
        if (Environment.GetEnvironmentVariable("DEMOFL_SCREENSHOTS") is { } folder)
        {
            await steward.Page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(folder, "code.png"), FullPage = true });
        }

        await DenyOnlyTheCodeAsync(steward.Page);
        var request = JsonNode.Parse(await sites.RunAsync("approve"))!["requests"]!.AsArray().Single()!;
        var states = request["sections"]!.AsArray().Select(section => $"{section!["kind"]} {section["state"]}");
        Assert.Equal(["job pending", "code denied"], states);
    }

    private static async Task DenyOnlyTheCodeAsync(IPage page)
    {
        await page.Locator("#sections li", new() { HasText = "The code" }).GetByText("Deny only this").ClickAsync();
        await SaysAsync(page.Locator("#consequence"), "every other job with this code");
        await page.GetByText("Yes, deny").ClickAsync();
        await CountsAsync(page.Locator("#sections .chip:text-is('Denied')"), 1);
    }
}
