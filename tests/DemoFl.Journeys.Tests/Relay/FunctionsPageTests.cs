using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>An analyst's script has called a released function at three real sites, and keeps its job open.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class FunctionsPageTests(Chromium chromium) : IDisposable
{
    private const string Functions = """
        import demofl

        @demofl.released(max_rows=1)
        def oldest(table):
            return {"age": table["age"].max()}
        """;

    private const string Driver = """
        import sys, demofl

        service = demofl.connect(sys.argv[1], token_file="token")
        with service.open("code", schema="schema.json", sites=["north", "east", "south"]) as sites:
            while True:
                print("rows:", len(sites.oldest()), flush=True)
                input()
        """;

    private static readonly string[] Names = ["north", "east", "south"];

    private readonly TrialSites _sites = new();
    private Started? _driver;
    private Uri _console = null!;
    private Uri _ownerPage = null!;

    [BrowserFact]
    public async Task Sent_AfterAReleasedFunction_SaysThatATableHasLeft()
    {
        await CallAsync();
        var key = JsonNode.Parse(await _sites.RunAsync("node steward maria --keys north"))!["key"];
        await using var steward = await chromium.OpenAsync(_ownerPage);
        await steward.Page.GetByLabel("Your sign-in key").FillAsync($"{key}");
        await steward.Page.Keyboard.PressAsync("Enter");

        await steward.Page.Locator("nav").GetByText("Sent").ClickAsync();

        await SaysAsync(steward.Page.Locator("#panels"), "1 answer with a table of your site's own");
    }

    [BrowserFact]
    public async Task Job_WhoseSiteIsPausedBetweenCalls_WaitsUntilItResumes()
    {
        await CallAsync();
        await using var analyst = await chromium.OpenAsync(_console);
        var list = analyst.Page.Locator("#job-list");
        await analyst.Page.EvaluateAsync("location.hash = 'job=1'");
        var state = analyst.Page.GetByRole(AriaRole.Row, new() { Name = "state" });
        await SaysAsync(state, "runs");

        await _sites.RunAsync("node pause --keys east");

        await SaysAsync(state, "waits: east (its owner has paused the node)");
        await analyst.Page.EvaluateAsync("location.hash = ''");
        await SaysAsync(list, "waits: east (its owner has paused the node)");
        await _sites.RunAsync("node resume --keys east");
        await CountsAsync(list.GetByText("paused the node"), 0);
    }

    [BrowserFact]
    public async Task Job_ThatAnAdministratorHasPaused_WaitsUntilSheResumesIt()
    {
        await CallAsync();
        await using var administrator = await chromium.OpenAsync(_console);
        var page = administrator.Page;
        await page.GetByText("Operate").ClickAsync();
        await page.GetByLabel("Admin token").FillAsync((await File.ReadAllTextAsync(_sites.Folder["token"])).Trim());

        await page.Locator("#hold").ClickAsync();
        await CountsAsync(page.Locator("#hold:disabled"), 1);
        _driver!.Say("call again");

        await SaysAsync(page.Locator("#job-list"), "waits: an administrator has paused it");
        await page.Locator("#go-on").ClickAsync();
        await SaysAsync(page.Locator("#job-list b"), "runs");
    }

    public void Dispose()
    {
        _driver?.Dispose();
        _sites.Dispose();
    }

    private async Task CallAsync()
    {
        var server = _sites.Start("server --service --port 0 --http-port 0 --admin-token-file token");
        await _sites.RunAsync("data example trial");
        await _sites.RunAsync("data describe trial/north.csv --target died --out schema.json");
        var listening = await TrialSites.EventAsync(server, "listening");
        string address = $"{listening["address"]}";
        _console = new Uri($"{listening["pages"]}");

        string python = _sites.WritePython();
        string package = Path.Combine(Repository.Root, "src", "python");
        string common = $"node --server {address} --stay --code-python {python} --sandbox-folder {package} --page 0";
        var nodes = Array.ConvertAll(Names, name => _sites.Start($"{common} --name {name} --keys {name} --data trial/{name}.csv"));
        _ownerPage = new Uri($"{(await TrialSites.EventAsync(nodes[0], "page"))["address"]}");

        Directory.CreateDirectory(_sites.Folder["code"]);
        _sites.Folder.Write("code/sites.py", Functions);
        var start = Started.Command(python, ["-c", Driver, address]);
        start.Environment["DEMOFL"] = TestedProgram.Path;
        start.WorkingDirectory = _sites.Folder.Path;
        _driver = new Started(start);
        foreach (string name in Names)
        {
            await _sites.RunAsync($"approve 1 --keys {name} --show --wait 5m");
            await _sites.RunAsync($"approve 1 --keys {name}");
        }

        await _driver.LineAsync(line => line == "rows: 3");
    }
}
