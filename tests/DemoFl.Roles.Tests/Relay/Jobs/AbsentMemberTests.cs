using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Presence;

namespace DemoFl.Relay.Tests.Jobs;

/// <summary>A query that one site could answer, in a federation of north and harbour.</summary>
public sealed class AbsentMemberTests : FolderTests
{
    private const string NeedsAll =
        "the job needs every member; harbour (offline); to do without a member, stop the job and submit it with sites set to the others' "
        + "names, or to any; it waits without a deadline";

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    [Slow]
    [Theory]
    [InlineData("Any", "the job waits a few seconds for the other members; harbour (offline); it continues by 2030-")]
    [InlineData("All", NeedsAll)]
    [InlineData("Listed", NeedsAll)]
    public async Task Query_AMemberIsOffline_WaitsBrieflyUnlessItNeedsAll(string demand, string reason)
    {
        using IdentityKey north = IdentityKey.Create(),
            harbour = IdentityKey.Create();
        await using var service = await TestService.StartAsync(Folder["server"], RosterOf(north, harbour));
        service.Adapt = job => AsQuery(job) with { Description = new() { Demand = Enum.Parse<SiteDemand>(demand) } };
        await service.SubmitAsync();
        await service.JoinAsync("north", north);
        await service.UntilAsync(1, job => job.Waiting.StartsWith(reason, StringComparison.Ordinal), Step);

        service.Clock.Advance(MemberWatch.Patience);
        if (demand != "Any")
        {
            // Joining needs a run that is still gathering.
            await service.JoinAsync("harbour", harbour);
        }

        await service.UntilAsync(async () => (await service.StatusAsync()).Round > 0, Step);
    }

    [Theory]
    [InlineData(null, "offline", true)]
    [InlineData(HoldKind.Approval, "its reason", true)]
    [InlineData(HoldKind.Refused, "refused: its reason", false)]
    internal void Participation_AMemberIsMissing_GivesItsReason(HoldKind? hold, string reason, bool isAwaited)
    {
        using IdentityKey north = IdentityKey.Create(),
            harbour = IdentityKey.Create();
        var settings = TestServer.Settings(Folder["server"], north) with { Trust = RosterOf(north, harbour) };
        var presence = new NodePresence();
        var party = new NodeId(Hash256.Of([1]));
        var job = AsQuery(Some.Job(Some.Rules(nodes: 1, rounds: 2)));
        if (hold is { } kind)
        {
            var session = new Session(default, new("harbour", harbour.PublicKey, default), default, canLead: true);
            presence.Report(
                session,
                new NodeReport
                {
                    Holds =
                    {
                        new JobHold { Kind = kind, Reason = "its reason" },
                    },
                }
            );
        }

        var contacts = new Dictionary<NodeId, string> { [party] = "north" };
        var any = new MemberWatch(settings, job, presence, contacts);
        var named = new MemberWatch(settings, job with { Description = new() { Sites = ["north"] } }, presence, contacts);

        Assert.Equal(isAwaited, any.Expected.Contains("harbour"));
        Assert.Equal(["north"], any.ParticipationOf([party]).Asked);
        Assert.Equal(new("harbour", reason, IsIntended: false), Assert.Single(any.ParticipationOf([party]).NotAsked));
        Assert.Empty(named.Expected);
        Assert.True(Assert.Single(named.ParticipationOf([party]).NotAsked).IsIntended);
    }

    [Fact]
    public void Participation_ApprovalAfterTheJobBegan_IsNotCalledLate()
    {
        using var key = IdentityKey.Create();
        var presence = new NodePresence();
        var session = new Session(default, new("harbour", key.PublicKey, default), default, canLead: true);
        var watch = new MemberWatch(TestServer.Settings(Folder["server"], key), Some.Job(), presence, new Dictionary<NodeId, string>());
        presence.Report(session, new NodeReport { Holds = { new JobHold { Kind = HoldKind.Approval } } });
        watch.ParticipationOf([]);

        presence.Report(session, new NodeReport());

        Assert.Contains("awaited its owner's approval", Assert.Single(watch.ParticipationOf([]).NotAsked).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, true)]
    public void Model_WaitsForMembers_OnlyIfItTakesNoLatecomers(int groups, bool waits)
    {
        using IdentityKey north = IdentityKey.Create(),
            harbour = IdentityKey.Create();
        var settings = TestServer.Settings(Folder["server"], north) with { Trust = RosterOf(north, harbour) };
        var job = Some.Job(Some.Rules(nodes: 9) with { Groups = groups });

        var watch = new MemberWatch(settings, job, new NodePresence(), new Dictionary<NodeId, string>());

        Assert.Equal(waits, watch.Expected.Contains("harbour"));
    }

    private static Job AsQuery(Job job) => job with { Traits = new("query", HasModel: false, RunsBetweenRounds: true) };

    private static RosterTrust RosterOf(IdentityKey north, IdentityKey harbour) =>
        new(Roster.Empty.With(new RosterEntry("north", north.PublicKey)).With(new RosterEntry("harbour", harbour.PublicKey)));
}
