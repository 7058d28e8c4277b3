using System.Collections.Concurrent;
using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Sites;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>Real nodes and a server whose rosters and policies change.</summary>
[Slow]
public sealed class MembershipTests : FolderTests
{
    private const string Job = "dataset=trial model=linear solver=sgd lr=0.5";
    private const string Endless = $"{Job} rounds=100000 on-party-lost=continue";

    private static readonly string ProgramVersion = typeof(NodeHost).Assembly.GetName().Version!.ToString(3);
    private static readonly IdentityKey Organiser = IdentityKey.Create();
    private static readonly string[] Founders = ["hub", .. SignTables.Names];

    private readonly Dictionary<string, RosterTrust> _trusts = [];
    private readonly ConcurrentQueue<string?> _said = [];

    [Fact]
    public async Task Publish_DuringAJob_AdmitsTheNewNodeAndDropsTheRemovedOneForGood()
    {
        var first = Sign(null, Founders);
        await using var federation = await StartAsync(first, first);
        var running = federation.RunAsync(1, Endless);
        await UntilAsync(() => federation.Current.Run?.Rounds.Committed > 0);

        var second = Sign(first, "hub", "alice", "bob", "dave");
        second.Save(Folder["second.txt"]);
        await RosterCommand.Create().RunAsync("publish", Folder["second.txt"], "--server", $"{federation.Address}");
        int before = federation.Current.Run!.Rounds.Committed;
        Start(federation, "dave", Signed("dave", second));
        await UntilAsync(() =>
            federation.Current.Run.Rounds.Committed > before + 2 && Said("'carol", "was removed from the federation") > 0
        );

        Assert.Equal(["alice", "bob", "dave"], federation.Current.Run.Sessions.All.Select(s => s.Credentials.Name).Order());
        Assert.All(["hub", "alice", "bob"], name => Assert.Equal(2, new RosterStore(first, Folder[$"{name}-rosters"]).Current.Version));
        federation.Suspend();
        await running;
    }

    [Fact]
    public async Task Removal_ThatOnlyTheOwnersHave_EndsThatPartysRounds()
    {
        var first = Sign(null, [.. Founders, "dave"]);
        await using var federation = await StartAsync(first, first);
        var running = federation.RunAsync(1, $"{Endless} tenure=100000 sites=any");
        await UntilAsync(() => federation.Current.Run?.Rounds.Committed > 0);
        Start(federation, "dave", Signed("dave", first));
        await UntilAsync(() => federation.Current.StatusFor(caller: null).NodesKeyed == 4);

        var second = Sign(first, Founders);
        Array.ForEach(SignTables.Names, name => _trusts[name].Store!.Offer(second));

        await UntilAsync(() => Said("'dave", "was removed from the federation") > 0);
        federation.Suspend();
        await running;
    }

    [Fact]
    public async Task Job_ThatContinuesWithoutNamedSites_GivesEachCauseInItsReport()
    {
        var all = Sign(null, [.. Founders, "dave", "erin"]);
        await using var federation = await StartAsync(all, forNodes: null);
        Start(federation, "alice", new RosterTrust(Sign(null, Founders).Content.Members));
        Array.ForEach(["bob", "carol"], name => Start(federation, name, Signed(name, all)));
        var running = federation.RunAsync(1, $"{Endless} tenure=100000 sites=alice,bob,carol,dave,erin,typo");
        await UntilAsync(() => federation.Current.Run?.Rounds.Committed > 0);

        Array.ForEach(["trial", "registry"], dataset => File.Copy(Folder[$"dave-{dataset}.csv"], Folder[$"erin-{dataset}.csv"]));
        Start(federation, "dave", Signed("dave", all));
        _ = federation.Start("erin", policy: new OwnerPolicy { Servers = ["another"] });
        await UntilAsync(() => federation.Current.Presence.HoldsOf(1).Count > 0 && StatusOf(federation).Contains("does not list dave"));
        using var server = new Node.Connections.ServerConnection(federation.Address, null);
        var status = await new V1.Coordinator.CoordinatorClient(server.Control).GetStatusAsync(new V1.StatusRequest());
        Assert.Contains("no signed roster (alice, erin)", Assert.Single(status.Warnings), StringComparison.Ordinal);
        int before = federation.Current.Run!.Rounds.Committed;
        await UntilAsync(() => federation.Current.Run.Rounds.Committed > before + 2);
        federation.Suspend();
        await running;

        var report = Coordinator.Reports.RunReport.Read(Folder["1", "report.json"])!;
        (string, string)[] causes =
        [
            ("dave", "the roster in force at alice does not list it"),
            ("erin", "refused: its owner's policy (servers)"),
            ("typo", "not in the roster; check the job's sites"),
        ];
        Assert.All(causes, cause => Assert.Contains(cause, report.Dropped.Select(row => (row.Name, row.Reason))));
        Assert.Equal(causes, report.Sites!.Absent.Select(member => (member.Name, member.Reason)));
    }

    [UnixFact]
    public void Policy_EditedWhileTheNodeStarts_IsReloaded()
    {
        var applied = new List<OwnerPolicy>();
        string file = File.CreateSymbolicLink(Folder["link.yaml"], Folder.Write("policy.yaml", "servers: [hub]\n")).FullName;
        var written = Hosting.Nodes.PolicyWatch.WrittenAt(file);

        _ = new Hosting.Nodes.PolicyWatch(file, written, applied.Add, _ => { });
        File.SetLastWriteTimeUtc(Folder["policy.yaml"], DateTime.UnixEpoch);
        _ = new Hosting.Nodes.PolicyWatch(file, written, applied.Add, _ => { });

        Assert.Equal(["hub"], Assert.Single(applied).Servers);
    }

    [Fact]
    public async Task Doctor_WithAnotherVersionThanTheServer_WarnsOfAnOlderOneAndPublishesNone()
    {
        var first = Sign(null, Founders);
        var second = Sign(first, Founders);
        await using var federation = await StartAsync(second, forNodes: null);
        using var server = new Node.Connections.ServerConnection(federation.Address, null);

        var warning = Assert.Single(await Lab.Doctor.ServerChecks.CompareAsync(first, [server], default));
        Assert.Empty(await Lab.Doctor.ServerChecks.CompareAsync(Sign(second, Founders), [server], default));

        Assert.Contains("the servers have version 2, not 1", $"{warning}", StringComparison.Ordinal);
        Assert.Same(second, _trusts["hub"].Store!.Current);
    }

    [Fact]
    public async Task Node_ThatAnIdleServerRefuses_IsNotReady()
    {
        var first = Sign(null, Founders);
        await using var federation = await StartAsync(first, forNodes: null);
        var place = new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, ReservedPorts.ForRestarts());
        var events = new EventLines(TextWriter.Null);
        _ = federation.Start("dave", host => host with { Messages = new Lines(_said), Metrics = place, Events = events });
        await UntilAsync(() => Said("is not in roster version 1") > 0);

        using var client = new HttpClient();
        using var answer = await client.GetAsync(new Uri($"http://{place}/readyz"));

        Assert.Contains("is not in roster version 1", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.False(answer.IsSuccessStatusCode);
    }

    [Fact]
    public async Task Status_OfAbsentMembers_HasTheirLastContactAndRefusal()
    {
        var first = Sign(null, Founders);
        await using var federation = await StartAsync(first, forNodes: null);
        Start(federation, "alice", Signed("alice", first));
        await federation.UntilAsync(presence => presence.Online.Count == 1);

        // The roster gets a new key for alice, whose node still runs with the old one.
        File.Delete(Folder["keys", "alice.key"]);
        _trusts["hub"].Store!.Offer(Sign(first, Founders));
        await UntilAsync(() => StatusOf(federation).Contains("a node of this name was refused"));

        Assert.Matches($@"alice: offline; last seen \S+ \S+; version {ProgramVersion}\n.*revokes its key", StatusOf(federation));
        Assert.Contains("bob: offline; not seen by this server", StatusOf(federation), StringComparison.Ordinal);
        Assert.Empty(federation.Current.Nodes);
    }

    [Fact]
    public async Task Publish_OlderVersion_IsRefused()
    {
        var first = Sign(null, Founders);
        first.Save(Folder["first.txt"]);
        await using var federation = await StartAsync(Sign(first, Founders), forNodes: null);
        string[] line = ["publish", Folder["first.txt"], "--server", $"{federation.Address}"];
        await RosterCommand
            .Create()
            .RefusesAsync(line, ExitCode.Refused, "refuses the roster. The roster has version 1, which is not newer");
    }

    [Theory]
    [InlineData("is not newer than version 2")]
    [InlineData("is not signed by the organiser")]
    [InlineData("signature does not match")]
    [InlineData("it was truncated")]
    public async Task Server_ThatOffersAnOlderForgedOrTruncatedRoster_IsRefusedByEveryNode(string reason)
    {
        var first = Sign(null, [.. Founders, "dave"]);
        var second = Sign(first, Founders);
        string third = Sign(second, Founders).Text;
        var forged = SignedRoster.Sign(first.Content, IdentityKey.Create());
        string text = reason switch
        {
            "is not newer than version 2" => first.Text,
            "is not signed by the organiser" => forged.Text,
            "signature does not match" => first.Text.Replace("version 1", "version 3", StringComparison.Ordinal),
            _ => third[..third.IndexOf("node carol", StringComparison.Ordinal)],
        };
        await using var federation = await StartAsync(second, second);
        var running = federation.RunAsync(1, $"{Endless} parties=4");
        await UntilAsync(() => federation.Current.Run?.Sessions.All.Count() == 3);

        federation.Current.Run!.Sessions.All.ToList().ForEach(session => session.Send(new V1.ServerFrame { Roster = text }));

        await UntilAsync(() => SignTables.Names.All(name => Said($"{name} refuses the server", reason) > 0));
        Assert.All(_trusts.Values, trust => Assert.Same(second, trust.Store!.Current));
        federation.Suspend();
        await running;
    }

    [Fact]
    public async Task Node_WithANewerRosterThanItsServer_SpreadsItToTheNodesThatStandBy()
    {
        var first = Sign(null, Founders);
        await using var federation = await StartAsync(first, first);
        await federation.UntilAsync(presence => presence.Online.Count == 3);

        // The node learns the address from the roster alone.
        var content = Sign(first, [.. Founders, "dave"]).Content with { Servers = [new RosterServer("hub", federation.Address)] };
        var trust = Signed("dave", SignedRoster.Sign(content, Organiser, first));
        _ = federation.Start("dave", host => host with { Trust = trust, Servers = [] });

        await federation.UntilAsync(presence => presence.Online.Count(node => node.Roster.Version == 2) == 4);
    }

    [Fact]
    public async Task Node_WhoseServerIsReplaced_LeavesItForTheAddressInTheRoster()
    {
        var first = Sign(null, Founders);
        await using var federation = await StartAsync(first, first);
        await federation.UntilAsync(presence => presence.Online.Count == 3);
        using var elsewhere = new TemporaryFolder();
        await using var next = await SignTables.StartAsync(elsewhere, Signed("next", first), KeyOf("hub-2"));

        var content = Sign(first, ["hub-2", .. SignTables.Names]).Content with { Servers = [new("hub-2", next.Address)] };
        _trusts["hub"].Store!.Offer(SignedRoster.Sign(content, Organiser, first));

        await next.UntilAsync(presence => presence.Online.Count == 3);
        await federation.UntilAsync(presence => presence.Online.Count == 0);
    }

    [Fact]
    public async Task Node_ThatMissedANewCoordinator_GetsItsAddressFromAFollower()
    {
        var first = Sign(null, Founders);
        using var log = new LogBook(LogLevel.Information);
        await using var follower = await SignTables.StartAsync(Folder, Signed("hub", first), KeyOf("hub"), follows: true, log);
        using var elsewhere = new TemporaryFolder();
        await using var next = await SignTables.StartAsync(elsewhere, Signed("next", first), KeyOf("hub-2"));
        var content = Sign(first, ["hub-2", .. Founders]).Content with { Servers = [new("hub-2", next.Address)] };
        Array.ForEach(["hub", "next"], name => _trusts[name].Store!.Offer(SignedRoster.Sign(content, Organiser, first)));
        Array.ForEach(["trial", "registry"], dataset => follower.WriteTables(dataset, 1));

        Start(follower, "alice", Signed("alice", first));

        await next.UntilAsync(presence => presence.Online.Count == 1);
        Assert.Empty(follower.Current.Presence.Online);
        var refusal = await log.Lines.WhenAsync<LogLine>(line => line.Text.Contains("(JoinRefused): No run", StringComparison.Ordinal));
        Assert.Equal(LogLevel.Information, refusal.Level);
    }

    [Fact]
    public async Task ApproveRoster_ChangeThatAddsAndRemoves_RemovesAtOnceAndAddsAfterApproval()
    {
        var first = Sign(null, Founders);
        await using var federation = await StartAsync(first, forNodes: null);
        var trust = new RosterTrust(new RosterStore(first)) { Approved = new RosterStore(first, Folder["state", "rosters", "approved"]) };
        Start(federation, "alice", trust);

        _trusts["hub"].Store!.Offer(Sign(first, "hub", "alice", "bob", "dave"));
        await UntilAsync(() => Said("wait for your approval") > 0);
        await federation.UntilAsync(presence => presence.Online is [{ Roster.Waits: true }]);
        Assert.Contains("its owner has not approved roster version 2", StatusOf(federation), StringComparison.Ordinal);
        Assert.Equal(["hub", "alice", "bob"], trust.Roster.Entries.Select(e => e.Name));

        var request = Assert.Single((await ApproveCommand.Create().FactsAsync("--state", Folder["state"]))["requests"]!.AsArray())!;
        Assert.StartsWith("adds the node dave", (string)request["details"]![0]!, StringComparison.Ordinal);
        await ApproveCommand.Create().RunAsync((string)request["id"]!, "--state", Folder["state"]);
        await federation.UntilAsync(presence => presence.Online is [{ Roster.Waits: false }]);
        Assert.NotNull(trust.Roster.Find("dave"));
    }

    [Fact]
    public async Task PlainRosters_ThatDiffer_AreNamedInTheStatusUntilTheFileIsReplaced()
    {
        var all = Sign(null, Founders);
        await using var federation = await StartAsync(all, forNodes: null);
        Sign(null, "hub", "alice").Content.Members.Save(Folder["old.txt"]);
        Start(federation, "alice", RosterTrust.Follow(Folder["old.txt"], _ => { }));
        Array.ForEach(["bob", "carol"], name => Start(federation, name, new RosterTrust(all.Content.Members)));
        var running = federation.RunAsync(1, $"{Job} rounds=1 key-deadline=2s");
        string alice = $"alice: in the run; datasets trial; version {ProgramVersion}";
        await UntilAsync(() => StatusOf(federation).Contains($"{alice}\n            its roster does not list "));
        await UntilAsync(() => StatusOf(federation).Contains("the roster in force at alice does not list it"));

        all.Content.Members.Save(Folder["old.txt"]);
        Assert.NotNull(await running);
    }

    [Fact]
    public async Task Policy_ThatChanges_AppliesToTheNextJobUnlessItIsBroken()
    {
        DiagnosticSink.Current = new DiagnosticSink(warning => _said.Enqueue($"{warning}"));
        var first = Sign(null, Founders);
        string file = Folder.Write("policy.yaml", "servers: [another]\n");
        using var owner = new DataOwner(new OwnerPolicy { Servers = ["another"] }, Folder["keys"], Folder["state"]) { PolicyFile = file };
        await using var federation = await StartAsync(first, forNodes: null);
        Start(federation, "alice", Signed("alice", first), owner);
        Array.ForEach(["bob", "carol"], name => Start(federation, name, Signed(name, first)));
        var running = federation.RunAsync(1, $"{Job} rounds=2");
        Assert.Equal("its owner's policy (servers)", await federation.HoldAsync(1, V1.HoldKind.Refused));

        Replace("servers: [hub]\nmax-epochs: many\n");
        await UntilAsync(() => Said("the earlier policy stays in force", "max-epochs", "[file-not-reloaded]") > 0);
        Assert.Equal(["another"], owner.Policy!.Servers);

        // The server calls itself 'server', and the roster calls it 'hub'.
        Replace("servers: [hub]\nmax-rounds: 50\n");
        Assert.NotNull(await running);
        Assert.InRange(owner.RulesOf("alice")!.Budget!.Used.Total, 2, 50);

        void Replace(string text) => File.Move(Folder.Write("next.yaml", text), file, overwrite: true);
    }

    private static string StatusOf(HostedFederation federation) =>
        StatusCommand.TextOf(
            new V1.FederationStatus { Nodes = { federation.Current.Nodes }, Members = { federation.Current.Attendance!.List() } }
        );

    private static async Task UntilAsync(Func<bool> holds)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        while (!holds())
        {
            await Task.Delay(20, late.Token);
        }
    }

    private int Said(params string[] words) => _said.Count(line => words.All(word => line!.Contains(word, StringComparison.Ordinal)));

    private IdentityKey KeyOf(string name) => IdentityKey.LoadOrCreate(Folder["keys", $"{name}.key"]);

    private SignedRoster Sign(SignedRoster? previous, params string[] names)
    {
        var entries = names.Select(name => new RosterEntry(name, KeyOf(name).PublicKey, name.StartsWith("hub", StringComparison.Ordinal)));
        return SignedRoster.Sign(
            new RosterContent("cardio", entries.Aggregate(Roster.Empty, (all, e) => all.With(e))),
            Organiser,
            previous
        );
    }

    private RosterTrust Signed(string name, SignedRoster roster) =>
        _trusts[name] = new RosterTrust(new RosterStore(roster, Folder[$"{name}-rosters"]));

    private async Task<HostedFederation> StartAsync(SignedRoster forServer, SignedRoster? forNodes)
    {
        var federation = await SignTables.StartAsync(Folder, Signed("hub", forServer), KeyOf("hub"));
        foreach (string dataset in (string[])["trial", "registry"])
        {
            federation.WriteTables(dataset, 1);
            File.Copy(Folder[$"alice-{dataset}.csv"], Folder[$"dave-{dataset}.csv"]);
        }

        Array.ForEach(forNodes is null ? [] : SignTables.Names, name => Start(federation, name, Signed(name, forNodes!)));
        return federation;
    }

    private void Start(HostedFederation federation, string name, RosterTrust trust, DataOwner? owner = null) =>
        _ = federation.Start(name, host =>
            host with
            {
                Trust = trust,
                Messages = new Lines(_said),
                Owner = owner ?? host.Owner,
                Floors = host.Floors with { AllowsContinue = true },
            }
        );

    private sealed class Lines(ConcurrentQueue<string?> said) : StringWriter(System.Globalization.CultureInfo.InvariantCulture)
    {
        public override void WriteLine(string? value) => said.Enqueue(value);
    }
}
