using DemoFl.Coordinator.Sessions;

namespace DemoFl.Relay.Tests.Access;

/// <summary>A node without data gets no model and no result.</summary>
public sealed class SpareAccessTests : FolderTests
{
    [Fact]
    public async Task FetchModel_BySpare_IsDenied()
    {
        var key = IdentityKey.Create();
        var trust = new RosterTrust(Roster.Empty.With(new RosterEntry("uni", key.PublicKey) { IsSpare = true }));
        var job = Some.Job(Some.Rules(Protocol.Layout.Masked));
        await using var server = await TestServer.StartAsync(Folder.Path, job, settings => settings with { Trust = trust });
        using var spare = await ScriptedNode.JoinAsync(server.Connect(), "uni", key: key, hasData: false);

        using var call = spare.Coordinator.FetchModel(new ModelRequest(), spare.Call);

        var refusal = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(CancellationToken.None));
        Assert.Equal(StatusCode.PermissionDenied, refusal.StatusCode);
    }

    [Fact]
    public void Send_ToSpare_LeavesOutResultsAndKeepsTheSharedFrame()
    {
        var spare = new Session(default, new("uni", default, default), default, canLead: true) { HasData = false };
        ServerFrame[] frames =
        [
            new()
            {
                RoundCommitted = new()
                {
                    Totals = new() { SampleCount = 4711, LossSum = 4711 },
                },
            },
            new() { RoundAborted = new() { Reason = "only 4711 rows" } },
            new() { RunFinished = new() { Reason = "the best loss is 4711" } },
            new()
            {
                Accepted = new()
                {
                    Job = new() { FrozenFingerprint = "4711", Plan = "4711" },
                },
            },
        ];

        foreach (var frame in frames)
        {
            spare.Send(frame);
            Assert.True(spare.Outbox.TryRead(out var sent));
            Assert.DoesNotContain("4711", $"{sent}", StringComparison.Ordinal);
            Assert.Contains("4711", $"{frame}", StringComparison.Ordinal);
        }
    }
}
