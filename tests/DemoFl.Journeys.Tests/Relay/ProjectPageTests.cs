using System.Text;
using Microsoft.Playwright;
using static DemoFl.Relay.Tests.Browser.OwnerPageTests;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>A steward narrows, approves and ends a project, and an analyst watches the console.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class ProjectPageTests(Chromium chromium) : IDisposable
{
    private const string Purpose = "<i>why</i><img src=x onerror=alert(1)>";
    private const string Colleague = "<i>eve</i>";

    private const string Project = $"""
        name: trial
        purpose: {Purpose}
        sites: [north, east, south]
        schema: schema.json
        ends: 2999-12-31
        work: [studies, training, functions]
        risk: medium
        max-workspace: 1M
        analysts: [admin, {Colleague}]
        """;

    private readonly TrialSites _sites = new();
    private IPage _page = null!;
    private IPage _console = null!;

    private ILocator Approved => _page.Locator(".project", new() { Has = _page.Locator(".chip:text-is('Approved')") });

    [BrowserFact]
    public async Task Steward_InABrowser_NarrowsAndEndsAProjectAndItsJobsFollow()
    {
        await _sites.StartAsync(new Uri("https://north.example"), forProjects: true);
        await using var steward = await chromium.OpenAsync(_sites.Page);
        await using var analyst = await chromium.OpenAsync(_sites.Console);
        _page = steward.Page;
        _console = analyst.Page;
        steward.Expected = "status of 409";
        await _console.Locator("#manage").ClickAsync();
        await _console.GetByLabel("Access token").FillAsync((await File.ReadAllTextAsync(_sites.Folder["token"])).Trim());
        await _console.Keyboard.PressAsync("Enter");
        await _page.GetByLabel("Your sign-in key").FillAsync(_sites.Key);
        await _page.Keyboard.PressAsync("Enter");
        await OpenProjectsAsync();
        await SaysAsync(_page.Locator("#no-projects"), "No analyst has proposed");

        await ProposeAsync();
        await NarrowAndApproveAsync();
        await AskAndReadTheUseAsync();
        await CallWithoutTheFormAsync();
        await NarrowAfterAColleagueAsync();
        await EmptyTheWorkspaceAsync();
        await EndAsync();

        var log = (await _sites.RunAsync("node log --state state")).Split('\n').Select(line => JsonNode.Parse(line)!);
        var own = log.Where(line => $"{line["by"]}" == "maria").ToArray();
        Assert.Equal(["narrowed", "emptied", "approved", "narrowed", "emptied", "ended"], own.Select(line => $"{line["outcome"]}"));
        Assert.EndsWith("north.csv: limit on questions: 1", $"{own[3]["name"]}", StringComparison.Ordinal);
    }

    public void Dispose() => _sites.Dispose();

    private async Task ProposeAsync()
    {
        _sites.Folder.Write("project.yaml", Project);
        var id = JsonNode.Parse(await _sites.RunAsync($"project propose project.yaml {_sites.Connection}"))!["id"];
        foreach (string site in new[] { "east", "south" })
        {
            await _sites.RunAsync($"approve {id} --state {site} --show --wait 5m");
            await _sites.RunAsync($"approve {id} --state {site}");
        }

        await SaysAsync(_console.Locator("#headline"), "The proposed project trial waits for its owners");
        await SaysAsync(_console.Locator("#job-list"), "proposal of a project");
        await LookAsync(_console, "console-proposal");
    }

    private async Task NarrowAndApproveAsync()
    {
        await _page.Locator("nav").GetByText("Requests").ClickAsync();
        await _page.Locator("#list a").ClickAsync();
        await FollowAsync("Narrow it first");
        await _page.GetByLabel("Last day").FillAsync("2998-06-30");
        await _page.GetByLabel("Rounds of training").FillAsync("10001");
        await ClickAsync("Save these terms");
        await SaysAsync(_page.Locator("#narrow .wrong"), "Rounds of training is 10001, and must be at most 10000.");
        await _page.GetByLabel("Rounds of training").FillAsync("10");
        foreach (string box in new[] { "marker", Colleague, "Training Training", "Let site functions take" })
        {
            await _page.GetByRole(AriaRole.Checkbox, new() { Name = box }).UncheckAsync();
        }

        await LookAtTextAsync("narrow");
        await ClickAsync("Save these terms");
        var request = _page.Locator("#request");
        await SaysAsync(request, "these terms hold instead: analysts: admin; columns: ");
        await SaysAsync(request, "work: studies and functions; last day: 2998-06-30 (UTC); free numbers and formulas as arguments: no;");
        await SaysAsync(request, "limit on rounds: 10.");
        await LookAtTextAsync("narrowed-request");
        await ClickAsync("Approve");
        await ClickAsync("Yes, approve");
        await SaysAsync(_console.Locator("#job-list [data-state=done]"), "1 trial");
    }

    private async Task AskAndReadTheUseAsync()
    {
        await SubmitAsync("curves", $"task: survival\nexact-curves: true\nformula: \"Surv(days, died) ~ `{TrialSites.Column}`\"");
        await SaysAsync(JobNamed("curves"), "survival in the project trialdone");
        await SubmitAsync("markers", "task: table-one\ncolumns: [marker]");
        await SaysAsync(JobNamed("markers"), "the project does not have the column 'marker' here");
        await LookAsync(_console, "console-project");
        await JobNamed("curves").GetByRole(AriaRole.Link).ClickAsync();
        await SaysAsync(_console.Locator("#summary"), "projecttrial");
        await _console.GoBackAsync();

        await OpenProjectsAsync();
        await SaysAsync(Approved, Purpose);
        await SaysAsync(Approved, "2998-06-30 (UTC)Narrowed from: 2999-12-31");
        await SaysAsync(Approved, "Questions1 of 200 used");
        await SaysAsync(Approved, "Rounds of training0 of 10 usedNarrowed from: 10,000");
        await SaysAsync(Approved.Locator(".findings"), TrialSites.Column);
        await SaysAsync(Approved.Locator(".refused"), "does not have the column 'marker' here");
        await LookAtTextAsync("projects");
    }

    /// <summary>None of these calls may change anything, which the node log shows at the end.</summary>
    private async Task CallWithoutTheFormAsync()
    {
        const string Session = "DemoFl-Session";
        using var http = new HttpClient { BaseAddress = _sites.Page };
        string token = await _page.EvaluateAsync<string>($"sessionStorage.getItem('{Session}')");
        Assert.Equal(401, (int)(await http.GetAsync("api/projects")).StatusCode);
        http.DefaultRequestHeaders.Add(Session, token);
        var call = (await http.GetFromJsonAsync<JsonArray>("api/projects"))![0]!;
        call["scope"]!["risk"] = "Low";

        http.DefaultRequestHeaders.Add("Origin", "https://other.example");
        Assert.Equal((403, 403), (await PostAsync("narrow"), await PostAsync("end")));
        http.DefaultRequestHeaders.Clear();
        Assert.Equal((401, 401), (await PostAsync("narrow"), await PostAsync("end")));

        http.DefaultRequestHeaders.Add(Session, token);
        foreach (int questions in new[] { 201, -1 })
        {
            call["scope"]!["limits"]!["questions"] = questions;
            Assert.Equal(400, await PostAsync("narrow"));
        }

        // The steward saw other terms. A wide table's call is as long as this one.
        call["narrowing"] = "";
        call["action"] = "revoke";
        Assert.Equal(409, await PostAsync("decisions"));
        Assert.Equal(409, await PostAsync("narrow", padding: 100_000));

        async Task<int> PostAsync(string route, int padding = 0)
        {
            using var content = new StringContent(new string(' ', padding) + call.ToJsonString(), Encoding.UTF8, "application/json");
            using var answer = await http.PostAsync($"api/{route}", content);
            return (int)answer.StatusCode;
        }
    }

    private async Task NarrowAfterAColleagueAsync()
    {
        var questions = _page.GetByRole(AriaRole.Textbox, new() { Name = "Questions" });
        await FollowAsync("Narrow the project");
        await questions.FillAsync("1");
        await _sites.RunAsync("node project trial --set risk=low --state state");
        await ClickAsync("Save these terms");
        await SaysAsync(_page.Locator("#narrow .wrong"), "the project has changed meanwhile");

        await _page.ReloadAsync();
        await questions.FillAsync("1");
        await ClickAsync("Save these terms");
        await SaysAsync(Approved, "Questions1 of 1 used");
        await SaysAsync(Approved, "lowNarrowed from: medium");
        await SubmitAsync("ages", "task: table-one\ncolumns: [age]");
        await SaysAsync(JobNamed("ages"), "the project's limit on questions leaves 0");
    }

    private async Task EmptyTheWorkspaceAsync()
    {
        var id = JsonNode.Parse(await _sites.RunAsync($"project show trial {_sites.Connection}"))!["id"];
        string files = Directory.CreateDirectory(_sites.Folder["state", "workspaces", $"{id}", "north", "files"]).FullName;
        await File.WriteAllBytesAsync(Path.Combine(files, "crops"), new byte[500_000]);
        await _page.ReloadAsync();
        await SaysAsync(Approved.Locator(".workspace"), "kB of 1");

        await ClickAsync("Empty the workspace");
        await SaysAsync(_page.Locator("#question"), "Empty the workspace of trial?");
        await LookAtTextAsync("empty");
        await ClickAsync("Back");
        Assert.True(Directory.Exists(files));

        await ClickAsync("Empty the workspace");
        await ClickAsync("Yes, empty it");
        await SaysAsync(Approved.Locator(".workspace"), "Workspace0 ");
        Assert.Empty(Directory.GetFiles(_sites.Folder["state", "workspaces"], "crops", SearchOption.AllDirectories));
    }

    private async Task EndAsync()
    {
        await _sites.RunAsync($"project propose project.yaml --set max-questions=300 {_sites.Connection}");
        await SaysAsync(_page.Locator("#waiting"), "1");
        await _page.ReloadAsync();
        await Approved.GetByText("End the project").ClickAsync();
        await SaysAsync(_page.Locator("#consequence"), "This ends all 2 projects of this name");
        await LookAtTextAsync("end");
        await ClickAsync("Back");
        await Approved.GetByText("End the project").ClickAsync();
        await ClickAsync("Yes, end it");
        await CountsAsync(_page.Locator(".project .chip:text-is('Ended')"), 2);
        await CountsAsync(_page.Locator(".project .buttons button"), 0);
        await _page.Locator("nav").GetByText("Decisions").ClickAsync();
        await CountsAsync(_page.Locator("#list .chip:text-is('Ended')"), 2);
        await SaysAsync(_page.Locator("#panels"), "Ended by maria");

        await _sites.SubmitAsync("late", "project: 1\ntask: table-one\ncolumns: [arm]");
        await SaysAsync(JobNamed("late"), "failed");
        await SaysAsync(JobNamed("late"), "its owner has ended the project");
    }

    private Task SubmitAsync(string name, string job) => _sites.SubmitAsync(name, $"project: trial\n{job}");

    private ILocator JobNamed(string name) => _console.Locator("#job-list tr", new() { Has = _console.Locator($"a:has-text('{name}')") });

    private Task OpenProjectsAsync() => _page.Locator("nav").GetByText("Projects").ClickAsync();

    private Task FollowAsync(string link) => _page.GetByRole(AriaRole.Link, new() { Name = link }).ClickAsync();

    private Task ClickAsync(string button) => _page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    /// <summary>No markup may have become an element.</summary>
    private async Task LookAtTextAsync(string name)
    {
        Assert.Equal(0, await _page.Locator("i, [onerror]").CountAsync());
        await LookAsync(_page, name);
    }
}
