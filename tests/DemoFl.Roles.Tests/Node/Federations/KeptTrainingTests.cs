namespace DemoFl.Node.Tests.Federations;

/// <summary>Training outlives rounds and connections, and an update that has left is never sent again (DESIGN section 7).</summary>
[Slow]
public sealed class KeptTrainingTests
{
    private readonly TaskCompletionSource _finish = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    internal async Task Run_LeaderAmongThreeReconnectsWhileAllTrain_NobodyTrainsAgain(Layout layout)
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1, layout));
        await using var wire = new Wire(federation.Address);
        SlowTrainer[] trainers = [new(_finish.Task), new(_finish.Task), new(_finish.Task)];
        federation.JoinAll(trainers, (options, i) => i == 0 ? options with { Server = wire.Address } : options);
        await Task.WhenAll(trainers.Select(t => t.Started));

        wire.Cut();
        await federation.Events.WhenAsync<CoordinatorEvent.RoundStarted>(e => e.Spec.Round == new Round(2));
        _finish.SetResult();
        await federation.CompleteAsync();

        Assert.All(trainers, t => Assert.Equal((1, 1), (t.Calls, t.Checks)));
        federation.AssertMoved(rounds: 1);
    }

    [Fact]
    public async Task Run_LeaderIsLostBeforeItAcknowledges_FinishedUpdatesAreKept()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1));
        await using var wire = new Wire(federation.Address);
        var silent = federation.Join("silent", StubTrainer.Steady(), options => options with { Server = wire.Address });
        silent.Meanwhile = happened => (happened is NodeEvent.RoundJoined ? _finish.Task : Task.CompletedTask).GetAwaiter().GetResult();
        SlowTrainer[] trainers = [new(Task.CompletedTask), new(Task.CompletedTask)];
        federation.JoinAll(trainers, (options, _) => options with { LongTraining = TimeSpan.Zero });
        await Task.WhenAll(trainers.Select(t => t.Started));

        wire.Cut();
        await federation.Events.WhenAsync<CoordinatorEvent.Aborted>();
        _finish.SetResult();
        await federation.CompleteAsync();

        Assert.All(trainers, t => Assert.Equal(1, t.Calls));
        federation.AssertMoved(rounds: 1);
    }

    [Fact]
    public async Task Run_ServerRestartsWhileAllTrain_NobodyTrainsAgain()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1));
        SlowTrainer[] trainers = [new(_finish.Task), new(_finish.Task), new(_finish.Task)];
        federation.JoinAll(trainers);
        await Task.WhenAll(trainers.Select(t => t.Started));

        federation.Server.Stop();
        await federation.Server.Completion;
        await federation.FellServerAsync();
        _finish.SetResult();
        await federation.ReviveServerAsync();
        await federation.CompleteAsync();

        Assert.All(trainers, t => Assert.Equal(1, t.Calls));
        federation.AssertMoved(rounds: 1);
    }

    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    [InlineData(Layout.Plain)]
    internal async Task Run_RoundAbortsAfterTheVectorsLeft_TheirPartiesTrainAgain(Layout layout)
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1, layout));
        StubTrainer[] sent = [StubTrainer.Steady(), StubTrainer.Steady()];
        federation.JoinAll(sent);
        federation.Join("moody", StubTrainer.Moving((round, _) => round == new Round(1) ? float.NaN : StubTrainer.Step, 100));

        await federation.CompleteAsync();

        Assert.All(sent, t => Assert.Equal([new Round(1), new Round(2)], t.Calls));
    }

    [Fact]
    public async Task Node_StopsWhileItTrains_CancelsItsTraining()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 1));
        await using var wire = new Wire(federation.Address);
        var straggler = new SlowTrainer(_finish.Task);
        federation.JoinAll([new SlowTrainer(straggler.Started), new SlowTrainer(straggler.Started), new SlowTrainer(straggler.Started)]);
        var late = federation.Join("late", straggler, o => o with { Server = wire.Address, CanLead = false });
        await straggler.Started;

        wire.Cut();
        await federation.Server.Completion;
        await late.StopAsync();

        Assert.True(straggler.WasCancelled);
    }

    private sealed class SlowTrainer(Task finish) : ITrainer
    {
        private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Started => _started.Task;

        public int Calls { get; private set; }

        public int Checks { get; private set; }

        public bool WasCancelled { get; private set; }

        public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation)
        {
            Checks++;
            return Task.FromResult<string?>(null);
        }

        public async Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
        {
            Calls++;
            _started.TrySetResult();
            await finish.WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            WasCancelled = cancellation.IsCancellationRequested;
            cancellation.ThrowIfCancellationRequested();
            StubTrainer.Move(spec.Round, parameters.Span, (_, _) => StubTrainer.Step);
            return StubTrainer.Result(100);
        }
    }
}
