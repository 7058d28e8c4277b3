namespace DemoFl.Node.Tests.Federations;

/// <summary>A run's end reaches everyone: a node that missed it would wait for a server that is gone.</summary>
[Slow]
public sealed class EndingTests
{
    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Plain)]
    internal async Task Run_Finished_EveryNodeHearsHow(Layout layout)
    {
        // Many nodes in one process read late: what the server said last must survive the end of its stream.
        const int Nodes = 24;
        await using var federation = await Federation.StartAsync(Rules.Of(Nodes, rounds: 1, layout));
        var members = federation.JoinAll(Nodes);

        await federation.CompleteAsync();

        foreach (var member in members)
        {
            Assert.Equal((true, "1 round committed"), await member.Completion.WaitAsync(Timeouts.Hang));
        }
    }

    [Fact]
    public async Task Run_StoppedByItsOperator_EveryNodeWaitsAndGoesOnWhenTheServerIsBack()
    {
        var gate = new Gate(new Protocol.Round(1));
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 12, rounds: 2));
        var members = federation.JoinAll(Enumerable.Range(0, 12).Select(_ => gate.Trainer()));
        await federation.Events.WhenAsync<Protocol.CoordinatorEvent.RoundStarted>();

        federation.Server.Stop();
        await federation.Server.Completion;
        foreach (var member in members)
        {
            Assert.Equal("stopped on request", (await member.Events.WhenAsync<Protocol.NodeEvent.Suspended>()).Reason);
        }

        await federation.FellServerAsync();
        gate.Open();
        await federation.ReviveServerAsync();
        await federation.CompleteAsync();
        foreach (var member in members)
        {
            Assert.Equal((true, "2 rounds committed"), await member.Completion.WaitAsync(Timeouts.Hang));
        }
    }

    [Fact]
    public async Task Run_Resumed_TellsAPartyThatReturnsAfterTheLastCommit()
    {
        var gate = new Gate(new Protocol.Round(0));
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 1));
        federation.JoinAll(Enumerable.Range(0, 4).Select(_ => gate.Trainer()));
        await federation.Events.WhenAsync<Protocol.CoordinatorEvent.RoundStarted>();
        await federation.StopServerAsync();
        await federation.ReviveServerAsync();
        federation.JoinAll(3, (options, i) => options with { Name = $"again-{i}" });
        await federation.Events.WhenAsync<Protocol.CoordinatorEvent.Committed>();

        var late = federation.Join("again-3", StubTrainer.Steady());

        await federation.CompleteAsync();
        Assert.Equal((true, "1 round committed"), await late.Completion.WaitAsync(Timeouts.Hang));
    }

    [Fact]
    public async Task Run_ResumedAfterACrashAtItsLastCommit_WaitsToTellItsNodes()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1));
        federation.JoinAll(3);
        await federation.CompleteAsync();
        await federation.FellServerAsync();

        // The crash came before the report had the outcome.
        File.Delete(federation.RunFile("report.json"));
        await federation.ReviveServerAsync();
        var members = federation.JoinAll(3, (options, i) => options with { Name = $"again-{i}" });

        await federation.Server.Completion;
        await federation.FellServerAsync();
        foreach (var member in members)
        {
            Assert.Equal((true, "1 round committed"), await member.Completion.WaitAsync(Timeouts.Hang));
        }
    }
}
