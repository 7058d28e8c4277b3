using DemoFl.Relay.Tests.Pages;

namespace DemoFl.Relay.Tests.Access;

[Slow]
public sealed class RosterWatchTests : FolderTests
{
    /// <summary>A node removed from the roster is disconnected at once; other nodes are unaffected.</summary>
    [Fact]
    public async Task Roster_ThatLosesANode_EndsItsSessionAndNoOther()
    {
        using var alice = IdentityKey.Create();
        using var bob = IdentityKey.Create();
        string path = Path.Combine(Folder.Path, "roster.txt");
        var both = Roster.Empty.With(new RosterEntry("alice", alice.PublicKey)).With(new RosterEntry("bob", bob.PublicKey));
        both.Save(path);
        await using var server = await TestServer.StartAsync(Path.Combine(Folder.Path, "run"), change: s =>
            s with
            {
                Trust = RosterTrust.Follow(path, _ => { }),
                HttpPort = 0,
            }
        );
        using var stays = await server.JoinAsync("alice", alice);
        using var goes = await server.JoinAsync("bob", bob);

        Roster.Empty.With(both.Entries[0]).Save(path);
        await server.AuditedAsync("join_refused", "not in the roster", "a newer roster");
        await Assert.ThrowsAsync<InvalidOperationException>(() => goes.ExpectAsync(f => f.RunFinished));

        // An ended session would fail as unauthenticated instead.
        var heard = await Assert.ThrowsAsync<RpcException>(async () =>
            await stays.Coordinator.VectorStateAsync(new VectorKey { Round = 1, Kind = VectorKind.Masked }, stays.Call)
        );
        Assert.Equal(StatusCode.FailedPrecondition, heard.StatusCode);
        var refused = await Assert.ThrowsAsync<RpcException>(() => server.JoinAsync("bob", bob));
        Assert.Equal(StatusCode.PermissionDenied, refused.StatusCode);

        // The console shows the cause, also for a node that never joined.
        await Assert.ThrowsAsync<RpcException>(() => server.JoinAsync("dora"));
        using var client = new ConsoleClient(server.Server.Pages!);
        await client.WatchAsync();
        var causes = new Dictionary<string, string?>();
        await client.WhenAsync(frame =>
        {
            foreach (var node in frame.GetProperty("nodes").EnumerateArray())
            {
                causes[node.GetProperty("name").GetString()!] = node.TryGetProperty("cause", out var cause) ? cause.GetString() : null;
            }

            return causes.GetValueOrDefault("bob") == "Unlisted" && causes.GetValueOrDefault("dora") == "Refused";
        });
        Assert.Null(causes["alice"]);
    }
}
