using System.Net;
using System.Net.Sockets;
using DemoFl.Cli.OwnerPage;
using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Privacy;
using DemoFl.Sites;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>The guards, sessions and panels of the owner's page, without a browser.</summary>
public sealed class OwnerPageAccessTests : FolderTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Decision_WithoutSessionOrFromAnotherOriginOrHost_ChangesNothing(bool hasTls)
    {
        using var owner = new DataOwner(policy: null, Folder.Path);
        owner.Open("alice");
        var host = HostOf(owner) with { Events = new EventLines(TextWriter.Null) };
        var own = Submit("alice");
        var neighbours = Submit("bob");
        string key = new Stewards(Folder.Path).Add("maria");
        var tls = hasTls ? new FollowedFile<OwnCertificate>(Folder["page.crt"], _ => new(TestTls.Certificate), _ => { }) : null;
        await using var decisions = new DecisionLog(host);
        await using var page = (WebApplication)await PageHost.StartAsync(new(host, [], decisions), new(IPAddress.Loopback, 0), tls);
        using var http = new HttpClient(TestTls.Handler()) { BaseAddress = new Uri(page.Urls.Single()) };
        using var signedIn = await http.PostAsJsonAsync("api/session", new { key });
        var session = (PageSessions.Header, (await signedIn.Content.ReadFromJsonAsync<string>())!);

        foreach (string route in new[] { "state", "decisions", "sent", "data", "policy", "diagnostics" })
        {
            Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync($"api/{route}")).StatusCode);
        }

        Assert.Equal(401, await ApproveAsync(own));
        Assert.Equal(401, await ApproveAsync(own, (PageSessions.Header, key)));
        Assert.Equal(403, await ApproveAsync(own, session, ("Origin", "https://other.example")));
        Assert.Equal(403, await ApproveAsync(own, session, ("Origin", "http://127.0.0.1:1")));
        Assert.Equal(403, await ApproveAsync(own, session, ("Origin", "null")));
        Assert.Equal(403, await ApproveAsync(own, session, ("Host", "other.example"), ("Origin", "https://other.example")));
        Assert.Equal(409, await ApproveAsync(neighbours, session));
        Assert.All(Requests(), shown => Assert.True(shown.IsPending));

        // A colleague decides in a shell, after the page has shown the request.
        var denied = own.Deny("")!;
        neighbours.Deny("");
        Assert.Equal(409, await ApproveAsync(own, session));
        Assert.Equal(200, await ApproveAsync(denied, session, ("Origin", page.Urls.Single())));
        Assert.Equal(["approved", "denied"], Requests().Select(shown => shown.StateName));
        Assert.Equal(
            [$"denied {Environment.UserName} (command line)", "approved maria"],
            from line in RecordReader.Read(OwnerFolder.PathOf(Folder.Path, "alice")).Lines
            where line.Event == LogKind.Decision
            select $"{line.Text(LogField.Outcome)} {line.Text(LogField.By)}"
        );

        await File.WriteAllTextAsync(Folder[OwnerFolder.Root, "alice", "000002.jsonl"], "damaged\n");
        Assert.Equal(
            ["This list may be incomplete.", "Approved by maria"],
            new LogPanels(host).Decisions().Entries[..2].Select(entry => entry.Title)
        );

        async Task<int> ApproveAsync(ShownRequest shown, params (string Name, string Value)[] headers)
        {
            using var call = new HttpRequestMessage(HttpMethod.Post, "api/decisions");
            call.Content = JsonContent.Create(new DecisionCall(shown.Digest, shown.StateName, "approve"));
            Array.ForEach(headers, header => call.Headers.Add(header.Name, header.Value));
            using var answer = await http.SendAsync(call);
            return (int)answer.StatusCode;
        }
    }

    [Theory]
    [InlineData("pause", 200)]
    [InlineData("resume", 200)]
    [InlineData("leave", 409)]
    public async Task Control_WithoutSessionOrFromAnotherOrigin_ChangesNothing(string action, int statusIfAllowed)
    {
        using var owner = new DataOwner(policy: null, Folder.Path);
        var host = HostOf(owner) with { Events = new EventLines(TextWriter.Null) };
        var controls = new Node.Standby.NodeControls(Folder.Path, host.Name);
        if (action == "resume")
        {
            controls.Pause();
        }

        string key = new Stewards(Folder.Path).Add("maria");
        await using var decisions = new DecisionLog(host);
        await using var page = (WebApplication)await PageHost.StartAsync(new(host, [], decisions), new(IPAddress.Loopback, 0), null);
        using var http = new HttpClient { BaseAddress = new Uri(page.Urls.Single()) };
        using var signedIn = await http.PostAsJsonAsync("api/session", new { key });

        Assert.Equal(401, await ActAsync());
        http.DefaultRequestHeaders.Add(PageSessions.Header, await signedIn.Content.ReadFromJsonAsync<string>());
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync($"api/{action}")).StatusCode);
        http.DefaultRequestHeaders.Add("Origin", "https://other.example");
        Assert.Equal(403, await ActAsync());
        Assert.Equal(action == "resume", controls.IsPaused);

        http.DefaultRequestHeaders.Remove("Origin");
        Assert.Equal(statusIfAllowed, await ActAsync());
        Assert.Equal(action == "pause", controls.IsPaused);
        Assert.False(controls.HasLeft("../unknown"));

        async Task<int> ActAsync()
        {
            using var answer = await http.PostAsJsonAsync($"api/{action}", new LeaveCall("../unknown"));
            return (int)answer.StatusCode;
        }
    }

    [Theory]
    [InlineData("node.example", "https://node.example", 200)]
    [InlineData("127.0.0.1", "https://node.example", 200)]
    [InlineData("localhost", "http://localhost", 200)]
    [InlineData("node.example", "http://node.example", 403)]
    [InlineData("node.example", "https://node.example:8443", 403)]
    [InlineData("127.0.0.1", "https://other.example", 403)]
    [InlineData("other.example", "https://node.example", 403)]
    public async Task SignIn_BehindAProxy_NeedsTheNamedOrigin(string hostHeader, string origin, int status)
    {
        using var owner = new DataOwner(policy: null, Folder.Path);
        var host = HostOf(owner) with { Events = new EventLines(TextWriter.Null) };
        string key = new Stewards(Folder.Path).Add("maria");
        await using var decisions = new DecisionLog(host);
        var options = new PageOptions();
        var command = new System.CommandLine.Command("node");
        options.AddTo(command);
        var start = options.Read(command.Parse(["--page", "0", "--page-origin", "https://Node.example:443/"]))!;
        await using var page = (WebApplication)await start(new(host, [], decisions));
        using var http = new HttpClient { BaseAddress = new Uri(page.Urls.Single()) };
        http.DefaultRequestHeaders.Host = hostHeader;
        http.DefaultRequestHeaders.Add("Origin", origin);

        using var answer = await http.PostAsJsonAsync("api/session", new { key });

        Assert.Equal(status, (int)answer.StatusCode);
    }

    [Fact]
    public async Task Diagnostics_OfTheNodesSink_AreListedNewestFirstWithIgnoredOnesMarked()
    {
        DiagnosticSink.Current = new DiagnosticSink(_ => { }) { Ignored = [NodeCodes.FileNotReloaded.Name] };
        using var owner = new DataOwner(policy: null, Folder.Path);
        var host = HostOf(owner) with { Events = new EventLines(TextWriter.Null) };
        string key = new Stewards(Folder.Path).Add("maria");
        await using var decisions = new DecisionLog(host);
        await using var page = (WebApplication)await PageHost.StartAsync(new(host, [], decisions), new(IPAddress.Loopback, 0), null);
        using var http = new HttpClient(TestTls.Handler()) { BaseAddress = new Uri(page.Urls.Single()) };
        using var signedIn = await http.PostAsJsonAsync("api/session", new { key });
        http.DefaultRequestHeaders.Add(PageSessions.Header, await signedIn.Content.ReadFromJsonAsync<string>());

        FileWarnings.For("roster.txt")("It is empty.");
        FileWarnings.For("roster.txt")("It is damaged.");
        DiagnosticSink.Report(NodeCodes.AnswerFailed.Of("alice", "Line 7 is short."));

        var state = JsonNode.Parse(await http.GetStringAsync("api/state"));
        var entries = JsonNode.Parse(await http.GetStringAsync("api/diagnostics"))![0]!["entries"]!.AsArray();
        Assert.Equal(["Line 7 is short.", "It is damaged."], DiagnosticJson.ListIn(state).Select(diagnostic => diagnostic.Text));
        Assert.Equal(["Warning: answer-failed", "Warning: file-not-reloaded (ignored)"], entries.Select(entry => $"{entry!["title"]}"));
    }

    [Fact]
    public void Session_SignedOutExpiredOrOfAReplacedKey_HasEnded()
    {
        var clock = new FakeTimeProvider();
        var stewards = new Stewards(Folder.Path);
        var sessions = new PageSessions(stewards, clock);
        string key = stewards.Add("maria");
        Action<string>[] endings = [sessions.SignOut, _ => clock.Advance(PageSessions.Lifetime), _ => stewards.Add("maria")];
        foreach (var end in endings)
        {
            string token = sessions.SignIn($" {key.ToUpperInvariant()}")!;
            Assert.Equal("maria", sessions.StewardOf(token));
            end(token);
            Assert.Null(sessions.StewardOf(token));
        }

        Assert.Null(sessions.SignIn(key));
    }

    [Theory]
    [InlineData(true, false, "Training outside a project waits for your approval.")]
    [InlineData(false, false, "Training waits for your approval, except for the one job")]
    [InlineData(true, true, "Training and the allowed tasks start without asking you.")]
    public void Policy_OnTraining_SaysWhetherTheNodeAsks(bool stays, bool trainsUnasked, string words)
    {
        using var owner = new DataOwner(new OwnerPolicy(), Folder.Path);
        var host = HostOf(owner) with { Stays = stays, TrainsUnasked = trainsUnasked };

        Assert.StartsWith(words, PolicyPanels.Of(host)[0].Entries[0].Lines[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Policy_EveryKey_ChangesItsWords()
    {
        string[] values = ["7", "0.005", "7s", "true", "false", "masked", "dp", new('a', 32)];
        string unlimited = WordsOf(new OwnerPolicy());
        string[] alwaysEnforced = ["hybrid-keys", "signed-code"];
        Assert.All(PolicySettings.All.Where(setting => !alwaysEnforced.Contains(setting.Key)), setting =>
            Assert.Contains(values, value => setting.Apply(new OwnerPolicy(), [value]) is { } policy && WordsOf(policy) != unlimited)
        );

        string WordsOf(OwnerPolicy policy)
        {
            using var owner = new DataOwner(policy, Folder.Path);
            return string.Concat(PolicyPanels.Of(HostOf(owner))[0].Entries.SelectMany(entry => entry.Lines));
        }
    }

    [Fact]
    public void Budget_OfATableOrATrainer_ShowsItsSpending()
    {
        using var owner = new DataOwner(policy: null, Folder.Path);
        var data = DataSettings.Empty.WithNamed([$"a={Folder.Write("a.csv", "x\n1\n")}", "b=trainer:unix:b.sock"], []);
        OwnerBook.Open(Folder["a.csv.book"]).Spend(PrivacySpending.Pure(1), PrivacyBudget.Usual);
        OwnerBook.Open(owner.TrainerBookOf("alice", "b")).Spend(PrivacySpending.Pure(3), PrivacyBudget.Usual);

        var entries = DatasetPanels
            .Of(HostOf(owner) with { Data = data })
            .SelectMany(dataset => dataset.Overview())
            .SelectMany(panel => panel.Entries);

        Assert.Equal([0.1, 0.3], entries.Select(entry => entry.Share).OfType<double>().Select(share => Math.Round(share, 3)));
    }

    [Slow]
    [Fact]
    public async Task Connection_IdleNodeLosesAllItsServers_IsReportedAsLost()
    {
        using var stopped = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        stopped.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var elsewhere = new TemporaryFolder();
        await using var sites = await SignTables.StartAsync(Folder);
        sites.WriteTables("trial", 1);
        sites.WriteTables("registry", 1);
        RunningNode? node = null;
        await using (var server = await SignTables.StartAsync(elsewhere))
        {
            _ = sites.Start("alice", host =>
                host with
                {
                    Servers = [server.Address, new($"http://{stopped.LocalEndPoint}")],
                    OpenPage = Watch,
                }
            );
            await UntilAsync(() => node?.Parties[0].Jobs.IsStandingBy == true);
            Assert.Null(node!.Parties[0].Node.Absence);
        }

        await UntilAsync(() => node.Parties[0].Node.Absence == "alice is not connected to any of its servers.");

        Task<IAsyncDisposable> Watch(RunningNode running)
        {
            node = running;
            return Task.FromResult<IAsyncDisposable>(Stream.Null);
        }

        static async Task UntilAsync(Func<bool> holds)
        {
            using var patience = new CancellationTokenSource(Timeouts.Hang);
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
            while (!holds())
            {
                await pace.WaitForNextTickAsync(patience.Token);
            }
        }
    }

    private static NodeHost HostOf(DataOwner owner) =>
        new([], "alice", owner, DataSettings.Empty.WithNamed(["trial=generated"], []), new FirstUseTrust(), Observer: null!);

    private ShownRequest[] Requests() => ShownRequest.In(Folder.Path, new ApprovalPlaces(Folder.Path).All());

    private ShownRequest Submit(string node)
    {
        ConsentPlace
            .OfJobs(Folder.Path, node)
            .Approvals.Submit(Ask.OfJob(new("0123", "run", 1, "", "training", "ana", "", "", [], [], [])));
        return Requests().Single(shown => shown.Place.Name == node);
    }
}
