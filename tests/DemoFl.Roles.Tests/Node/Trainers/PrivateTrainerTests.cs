using DemoFl.Privacy;

namespace DemoFl.Node.Tests.Trainers;

/// <summary>Differential privacy with external trainers. Most tests use negligible noise, to check the arithmetic.</summary>
[Slow]
public sealed class PrivateTrainerTests : FolderTests
{
    private const int Dimension = 16;
    private static readonly ParameterLayout Tensors = new([new TensorShape("w", [Dimension])]);
    private static readonly NoiseTerms PerOwner = new(1, Rounds: 2, Clip: 2, PrivacyUnit.Owner) { Plan = new(3, 8, 0.1, 0, 0, 0) };
    private static readonly NoiseTerms PerRecord = PerOwner with { Unit = PrivacyUnit.Record, SampleRate = 0.25 };

    [Fact]
    public async Task Run_PerOwner_AveragesClippedUpdatesWithEqualWeights()
    {
        var steps = new Dictionary<string, float>
        {
            ["n-0"] = 1e6f,
            ["n-1"] = 0.1f,
            ["n-2"] = float.NaN,
        };
        await using var fake = await new FakeTrainer(
            (header, model, replies, _) =>
                FakeTrainer.ReplyAsync(replies, [.. model.Select(p => p + steps[header.Party])], FakeTrainer.GoodSummary())
        ).StartAsync();

        // A norm of 2 is 0.5 in each of 16 coordinates, and the diverged party counts as zero.
        Assert.All(await TrainAsync(fake, PerOwner), w => Assert.Equal(2 * (0.5 + 0.1) / 3, w, 1e-3));
        Assert.All(fake.Headers, h => Assert.Equal(("", 3u, 2u), (h.Plan.Stage, h.Plan.Epochs, h.Plan.Rounds)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    public async Task Run_PerRecord_DividesByTheExpectedBatchSize(double momentum)
    {
        await using var fake = await SummingAsync(confirms: true);
        var server = momentum > 0 ? new ServerStep(ServerMethod.Momentum, 1, momentum, 0, 0) : default;

        Assert.All(await TrainAsync(fake, PerRecord, server), w => Assert.Equal(-0.1 * (2 + momentum) * 5 / (0.25 * 100), w, 1e-4));
        Assert.All(fake.Headers, h => Assert.Equal(("gradients", 0.25, 2), (h.Plan.Stage, h.Plan.SampleRate, h.Plan.Clip)));
    }

    [Fact]
    public async Task Run_CalibratedForTheWholeBudget_SpendsExactlyThat()
    {
        var budget = new PrivacyBudget(1, 1e-5);
        var unsampled = GaussianRounds.Calibrate(budget, rounds: 2)! with { Plan = PerRecord.Plan };
        var noise = GaussianRounds.Amplify(unsampled, 0.25, budget);
        await using var fake = await SummingAsync(confirms: true);
        await TrainAsync(fake, noise, budget: budget);

        Assert.InRange(noise.Deviation, unsampled.Deviation / 5, unsampled.Deviation / 3);
        Assert.InRange(OwnerBook.Open(Folder["n-0.book"]).Loss().EpsilonAt(1e-5), 0.999, 1);
    }

    [Fact]
    public async Task Run_RoundAbortsWhileAllTrain_KeepsTheTrainingAndChargesTheOneAnswer()
    {
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously),
            finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int calls = 0;
        await using var fake = await new FakeTrainer(
            async (_, model, replies, _) =>
            {
                if (Interlocked.Increment(ref calls) == 3)
                {
                    started.SetResult();
                }

                await finish.Task;
                await FakeTrainer.ReplyAsync(replies, model, FakeTrainer.GoodSummary());
            }
        ).StartAsync();
        var budget = new PrivacyBudget(1, 1e-5);
        var noise = GaussianRounds.Calibrate(budget, rounds: 2)! with { Unit = PrivacyUnit.Owner, Plan = PerOwner.Plan };
        var rules = Rules.Of(nodes: 3, noise.Rounds) with { Noise = noise, Training = Rules.PlanOf(Dimension) with { Model = "external" } };
        await using var federation = await Federation.StartAsync(new Job("private", Tensors, new float[Dimension], rules));
        await using var wire = new Federations.Wire(federation.Address);
        var trainers = Enumerable.Range(0, 3).Select(i => fake.Trainer($"n-{i}")).ToList();
        federation.JoinAll(trainers, (o, i) =>
            o with
            {
                Server = i == 0 ? wire.Address : o.Server,
                Spending = new(Folder[$"{o.Name}.book"], budget),
            }
        );
        await started.Task;

        wire.Cut();
        await federation.Events.WhenAsync<CoordinatorEvent.RoundStarted>(e => e.Spec.Round == new Round(2));
        finish.SetResult();
        await federation.CompleteAsync();

        trainers.ForEach(t => t.Dispose());
        Assert.Equal(3, calls);
        double oneRound = PrivacyLoss.Of([GaussianRounds.Cost(noise, 1)]).EpsilonAt(1e-5);
        Assert.Equal(oneRound, OwnerBook.Open(Folder["n-0.book"]).Loss().EpsilonAt(1e-5), 1e-9);
    }

    [Fact]
    public async Task Run_PerRecord_GradientsAreNotFinite_TellsTheServerNoCause()
    {
        var summary = new TrainSummary { SampleCount = 100, PerExample = true };
        await using var fake = await new FakeTrainer(
            (header, model, replies, _) =>
                FakeTrainer.ReplyAsync(replies, [.. model.Select(_ => header.Party == "n-3" ? float.NaN : 1)], summary)
        )
        {
            Description = new TrainerDescription { PerExample = true },
        }.StartAsync();
        var plan = Rules.PlanOf(Dimension) with { Model = "external" };
        var rules = Rules.Of(nodes: 4, PerRecord.Rounds) with { Noise = PerRecord, Training = plan };
        await using var federation = await Federation.StartAsync(new Job("private", Tensors, new float[Dimension], rules));
        var trainers = Enumerable.Range(0, 4).Select(i => fake.Trainer($"n-{i}")).ToList();
        federation.JoinAll(trainers, (options, _) => options);

        await federation.CompleteAsync();

        trainers.ForEach(t => t.Dispose());
        Assert.Equal(DropReasons.Withheld, (await federation.Events.WhenAsync<CoordinatorEvent.Refused>()).Reason);
    }

    [Fact]
    public async Task Trainer_WithoutPerExampleGradients_IsRefusedAtTheJoinAndInARound()
    {
        await using var fake = await SummingAsync(confirms: false);
        using var trainer = fake.Trainer("ada");
        string? objection = await trainer.ObjectionAsync(FakeTrainer.Job with { Tensors = Tensors, Noise = PerRecord }, default);
        Assert.Contains("set unit to owner", objection, StringComparison.Ordinal);

        var terms = new SubjectTerms("private-trainer", default, Dimension + 1) { Noise = PerRecord };
        var time = TimeSpan.FromMinutes(1);
        var order = new Protocol.SubjectOrder(default, new Round(1), terms, Layout.Masked, [], 3, time, time);
        var failure = await Assert.ThrowsAsync<TrainerException>(() => trainer.AnswerPrivatelyAsync(new float[Dimension], order, default));
        Assert.EndsWith("did not answer with clipped gradients", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1_000_000)]
    public void OfGradients_OneMoreExample_StaysWithinTheSensitivityAfterRounding(int rows)
    {
        const int Length = 1_000_000;
        double each = PerRecord.Clip * 1.000_9 / Math.Sqrt(Length);
        long[] Encoded(int examples) =>
            PrivateTrainerVectors.OfGradients([.. Enumerable.Repeat((float)(examples * each), Length)], rows, PerRecord);

        double distance = Math.Sqrt(Encoded(rows).Zip(Encoded(rows - 1), (a, b) => Math.Pow(a - b, 2)).Sum());
        Assert.InRange(distance, 0.7 * ClippedSum.Steps, ClippedSum.Steps);
    }

    private static Task<FakeTrainer> SummingAsync(bool confirms) =>
        new FakeTrainer(
            (_, model, replies, _) =>
                FakeTrainer.ReplyAsync(replies, [.. model.Select(_ => 5f)], new TrainSummary { SampleCount = 100, PerExample = confirms })
        )
        {
            Description = new TrainerDescription { PerExample = confirms },
        }.StartAsync();

    private async Task<float[]> TrainAsync(FakeTrainer fake, NoiseTerms noise, ServerStep server = default, PrivacyBudget? budget = null)
    {
        var plan = Rules.PlanOf(Dimension) with { Model = "external", Server = server };
        var rules = Rules.Of(nodes: 3, noise.Rounds) with { Noise = noise, Training = plan };
        await using var federation = await Federation.StartAsync(new Job("private", Tensors, new float[Dimension], rules));
        var trainers = Enumerable.Range(0, 3).Select(i => fake.Trainer($"n-{i}")).ToList();
        federation.JoinAll(trainers, (o, _) => o with { Spending = budget is { } cap ? new(Folder[$"{o.Name}.book"], cap) : null });
        await federation.CompleteAsync();
        trainers.ForEach(t => t.Dispose());
        return federation.CommittedModel();
    }
}
