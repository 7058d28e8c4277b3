using DemoFl.Coordinator.Sessions;
using DemoFl.Relay;
using DemoFl.Sharing;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Coordinator.Tests;

public sealed class CoordinatorLoopTests
{
    [Fact]
    public async Task ModelOf_WhileTheRoundIsBeingAnnounced_IsAlreadyServed()
    {
        using var folder = new TemporaryFolder();
        using var key = IdentityKey.LoadOrCreate(folder["server.key"]);
        using var failover = new CancellationTokenSource();
        var job = Some.Job(Some.Rules(nodes: 1));
        var start = ModelSnapshot.StartOf(job);
        using var stored = RunFolder.Create(folder["run"], job, start, 0.5);
        var progress = new RunProgress(stored.Run, default, default, 0, start.Hash, new ClipState(0.5, 0), null, start);
        var handler = new EarlyRequest();
        using var run = new CoordinatedRun(
            job,
            ("server", key),
            new JournaledRun(stored, job),
            progress,
            0,
            [handler],
            handler,
            NullLoggerFactory.Instance,
            Some.Clock()
        );
        handler.Loop = run.Loop;

        var running = run.RunAsync(new PassiveHost(), CancellationToken.None, failover.Token);
        await run.Loop.PostAsync(new CoordinatorInput.NodeArrived(Some.Node(0), "alice", new Incarnation(1), CanLead: true));
        var served = await handler.Served.Task.WaitAsync(TimeSpan.FromMinutes(1));
        await failover.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Same(start, served);
    }

    /// <summary>Asks for a round's model among the effects of the step that opens the round.</summary>
    private sealed class EarlyRequest : IRunObserver, ILoopWatcher
    {
        public CoordinatorLoop? Loop { get; set; }

        public TaskCompletionSource<ModelSnapshot?> Served { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void On(CoordinatorEvent happened)
        {
            if (happened is CoordinatorEvent.RoundStarted started)
            {
                Served.SetResult(Loop!.ModelOf(started.Spec.Round));
            }
        }

        public void On(RoundReport report) { }

        public void Hears(CoordinatorInput input, CoordinatorView before) { }

        public void OutOfRole(Session node, NodeMessage message, string reason) { }

        public void Ends(bool succeeded, string reason) { }
    }

    private sealed class PassiveHost : ILoopHost
    {
        public string? StopReason => null;

        public string? ObstacleOf(string site) => null;

        public void OnExposed(NodeId party) { }

        public Task BeforeEndAsync(bool succeeded, CancellationToken stop, CancellationToken whileElected) => Task.CompletedTask;
    }
}
