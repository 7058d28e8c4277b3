using System.Net;
using DemoFl.Node.Connections;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Access;

[Collection(nameof(AloneCollection))]
public sealed class ServerMembersTests : FolderTests
{
    private const string Silent = "connected, but does not answer in time; check its machine and its network";

    private static readonly IdentityKey Organiser = IdentityKey.Create();
    private static readonly CallOptions Anna = new(JobCalls.Headers("anna's secret"));

    [Fact]
    public async Task Person_InTheRoster_HasTheirRoleUntilRemoved()
    {
        var content = new RosterContent("cardio", Roster.Empty);
        var viewer = new RosterPerson("anna", PersonRole.Viewer, JoinTokens.HashOf("anna's secret"));
        var store = new RosterStore(SignedRoster.Sign(content with { People = [viewer] }, Organiser));
        await using var service = await TestService.StartAsync(Folder.Path, new RosterTrust(store));
        await service.Jobs.ListAsync(new JobListRequest(), Anna);
        var denied = await Assert.ThrowsAsync<RpcException>(() => service.Jobs.SubmitAsync(new JobSubmission(), Anna));
        Assert.Equal(StatusCode.PermissionDenied, denied.StatusCode);

        store.Offer(SignedRoster.Sign(content with { People = [viewer with { Role = PersonRole.Analyst }] }, Organiser, store.Current));
        Assert.Equal("anna", (await service.Jobs.SubmitAsync(new JobSubmission { Name = "job" }, Anna)).Author);

        store.Offer(SignedRoster.Sign(content, Organiser, store.Current));
        var removed = await Assert.ThrowsAsync<RpcException>(() => service.Jobs.ListAsync(new JobListRequest(), Anna).ResponseAsync);
        Assert.Equal(StatusCode.Unauthenticated, removed.StatusCode);
    }

    [Fact]
    public async Task Remove_ByAnOperator_LastsIntoTheNextJob()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        var node = await service.JoinAsync("alice");
        await service.UntilAsync(async () => await service.OperateAsync($"remove/{node.Id.Value}") == 202);
        await service.Jobs.StopAsync(new JobNumber { Number = 1 }, ScriptedJobs.Call);
        await service.UntilAsync(1, JobStore.IsOver);
        await service.SubmitAsync();

        var refused = await Assert.ThrowsAsync<RpcException>(() => service.JoinAsync("alice", node.Key));
        Assert.Equal(StatusCode.PermissionDenied, refused.StatusCode);
    }

    [Theory]
    [InlineData(true, "the nodes cannot agree on keys; alice (its roster does not list carol)")]
    [InlineData(false, $"the nodes cannot agree on keys; alice, bob, carol ({Silent})")]
    public async Task Job_WhoseNodesNeverGetKeys_SaysWhyAndStepsAside(bool isReported, string reason)
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        service.Rules = Some.Rules(DemoFl.Protocol.Layout.Masked, nodes: 3, leaders: 3) with { Election = ElectionMode.Appointed };
        await service.SubmitAsync();
        var alice = await service.JoinAsync("alice");
        await (
            isReported ? alice.SayAsync(new NodeFrame { RosterStanding = new() { Strangers = { "carol", "absent" } } }) : Task.CompletedTask
        );
        await service.JoinAsync("bob");
        await service.JoinAsync("carol");

        var step = TimeSpan.FromSeconds(1);
        await service.UntilAsync(1, job => job.Waiting == $"{reason}; it fails after 2030-01-01 00:30:00Z (gather-deadline)", step);
        await service.SubmitAsync();
        await service.UntilAsync(2, job => job.State == JobState.Running, step);
    }

    [Fact]
    public async Task Status_OfWaitingJobs_TellsAbsentMembersFromUnknownNamesAndOtherJobs()
    {
        using var key = IdentityKey.Create();
        var roster = Roster.Empty.With(new RosterEntry("south", key.PublicKey));
        await using var service = await TestService.StartAsync(Folder.Path, new RosterTrust(roster));
        service.Sites = ["south", "suoth"];
        await service.SubmitAsync();
        await service.SubmitAsync();
        await service.UntilAsync(1, job => job.Waiting.Length > 0, TimeSpan.FromMilliseconds(20));

        var status = await service.StatusAsync();

        Assert.Contains("south (offline); suoth (not in the roster;", status.Waiting[0], StringComparison.Ordinal);
        Assert.Equal("job 2: queued behind job 1", Assert.Single(status.Queued));
        Assert.Equal(new MemberStatus { Name = "south" }, Assert.Single(status.Members));
        Assert.Empty(status.Nodes);
    }

    [Fact]
    public async Task Member_RemovedByAnOperator_IsMarkedInTheStatusAndAmongAPlansOwners()
    {
        using var key = IdentityKey.Create();
        var roster = Roster.Empty.With(new RosterEntry("south", key.PublicKey));
        await using var service = await TestService.StartAsync(Folder.Path, new RosterTrust(roster));
        service.Sites = ["north", "south"];
        await service.SubmitAsync();
        var south = await service.JoinAsync("south", key);
        await service.UntilAsync(async () => (await service.StatusAsync()).NodesPresent == 1);

        Assert.Equal(202, await service.OperateAsync($"remove/{south.Id.Value}"));

        await service.UntilAsync(async () => Assert.Single((await service.StatusAsync()).Members).Removed);
        var plan = new Relay.Pages.PlanRow(["south"], []).InOverview(await service.ShowAsync(1), service.Current, caller: null);
        Assert.Equal("excluded", Assert.Single(plan.Owners).State);
    }

    [Fact]
    public async Task MutualTls_CertificateOfARevokedKey_IsRefused()
    {
        var now = DateTimeOffset.UtcNow;
        var day = TimeSpan.FromDays(1);
        using IdentityKey alice = IdentityKey.Create(),
            key = IdentityKey.Create();
        using var authority = FederationAuthority.CreateAuthority("x", 9 * day, now);
        using var served = FederationAuthority.IssueServer(authority, [$"{IPAddress.Loopback}"], day, now);
        using var shown = alice.Bind(FederationAuthority.IssueNode(authority, "alice", alice.PublicKey, day, now));
        var first = SignedRoster.Sign(new RosterContent("cardio", Roster.Empty.With(new RosterEntry("alice", alice.PublicKey))), Organiser);
        var settings = TestServer.Settings(Folder.Path, key) with
        {
            Chain = new(served),
            ClientAuthority = new FederationTrust([authority]),
            Trust = new RosterTrust(new RosterStore(first)),
        };
        await using var listener = await Listener.StartAsync(settings, Folder["audit.jsonl"], _ => { }, TimeProvider.System);
        var second = SignedRoster.Sign(first.Content with { Members = Roster.Empty }, Organiser, first);

        Assert.Equal(2UL, (await PublishAsync()).Version);
        await Assert.ThrowsAsync<RpcException>(PublishAsync);

        async Task<RosterReceipt> PublishAsync()
        {
            using var connection = new ServerConnection(listener.Address, authority, shown);
            return await new Rosters.RostersClient(connection.Control).PublishAsync(new RosterPublication { Roster = second.Text });
        }
    }

    [Fact]
    public async Task Roster_IsSentOnlyForItsOrganisersProofOfThatVersion()
    {
        using var key = IdentityKey.Create();
        var roster = SignedRoster.Sign(new RosterContent("cardio", Roster.Empty), Organiser);
        var settings = TestServer.Settings(Folder.Path, key) with { Trust = new RosterTrust(new RosterStore(roster)) };
        var service = new Relay.Access.RosterService(settings);

        Assert.Equal(roster.Text, await AskAsync(Wire.RosterMessages.RequestFor("cardio", 1, Organiser)));
        Assert.Empty(await AskAsync(new RosterPublication()));
        await Assert.ThrowsAsync<RpcException>(() => AskAsync(Wire.RosterMessages.RequestFor("cardio", 2, Organiser)));
        await Assert.ThrowsAsync<RpcException>(() => AskAsync(Wire.RosterMessages.RequestFor("cardio", 1, key)));
        await Assert.ThrowsAsync<RpcException>(() => AskAsync(new() { Proof = Google.Protobuf.ByteString.CopyFrom(1, 2) }));

        async Task<string> AskAsync(RosterPublication request) => (await service.Publish(request, null!)).Roster;
    }

    [Fact]
    public void Bounds_OfRostersAndReports_AreEnforced()
    {
        var many = new RosterStanding { Strangers = { Enumerable.Repeat("a", Wire.RosterMessages.MaxStrangers + 1) } };
        Assert.Throws<Wire.WireFormatException>(() => Wire.RosterMessages.Checked(many));
        Assert.Throws<Wire.WireFormatException>(() => Wire.RosterMessages.Checked(new RosterStanding { Strangers = { "a\nb" } }));
        Assert.Throws<Wire.WireFormatException>(() => Wire.RosterMessages.Text(new string('#', SignedRoster.MaxSize + 1)));
    }
}
