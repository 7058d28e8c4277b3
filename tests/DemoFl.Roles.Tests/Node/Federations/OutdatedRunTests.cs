using DemoFl.Relay;
using DemoFl.Relay.Backups;

namespace DemoFl.Node.Tests.Federations;

/// <summary>The run folder is replaced by an older copy of itself, and the nodes know better (promise C1, DESIGN section 7).</summary>
[Slow]
public sealed class OutdatedRunTests
{
    [Fact]
    public async Task Run_OnAnOlderCopyOfItsFolder_StopsAndGoesOnUnderAnotherId()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 4));
        federation.JoinAll(3);
        await federation.StrikeServerAsync(new Round(2), RoundStage.Closing);
        using var copy = new TemporaryFolder();
        TemporaryFolder.Copy(federation.RunFile(""), copy.Path);
        await federation.ReviveServerAsync();
        await federation.StrikeServerAsync(new Round(4), RoundStage.Committing);
        Directory.Delete(federation.RunFile(""), recursive: true);
        TemporaryFolder.Copy(copy.Path, federation.RunFile(""));

        // Whatever of rounds 3 and 4 the copy repeats, nobody takes part under the old id.
        int before = federation.Events.All.Count;
        await federation.ReviveServerAsync();
        var old = federation.Server.Run;
        var outdated = await Assert.ThrowsAsync<OutdatedRunException>(() => federation.Server.Completion.WaitAsync(Timeouts.Hang));
        Assert.Matches("signature for term [0-9]+ and round 4$", outdated.Message);
        Assert.Empty(federation.Events.All.Skip(before).OfType<CoordinatorEvent.RoundStarted>());

        await federation.FellServerAsync();
        var renewed = RunBackup.Renew(federation.RunFile(""));
        await federation.ReviveServerAsync();
        await federation.CompleteAsync();
        Assert.NotEqual(old, renewed);
        Assert.Equal(renewed, federation.Server.Run);
        federation.AssertMoved(rounds: 4);
    }
}
