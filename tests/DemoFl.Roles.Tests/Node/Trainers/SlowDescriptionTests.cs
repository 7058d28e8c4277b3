using DemoFl.Node.Trainers;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Node.Tests.Trainers;

/// <summary>The node's clock runs a minute late, which to a call's deadline is a trainer that takes a minute.</summary>
public sealed class SlowDescriptionTests
{
    private readonly LateClock _clock = new();

    [Fact]
    public async Task Objection_BeforeAnEvaluation_WaitsForTheTrainer()
    {
        await using var fake = await StartAsync();
        using var trainer = new ExternalTrainer("ada", fake.Address, NullLogger<ExternalTrainer>.Instance, _clock);
        _clock.IsLate = true;

        await trainer.ObjectionAsync(FakeTrainer.Job with { CallKind = Learning.TrainerCallKind.Evaluate }, CancellationToken.None);

        Assert.Single(fake.Asked);
    }

    [Fact]
    public async Task Objection_TrainerIsSilentAtALaterTurn_StillTakesTurns()
    {
        await using var fake = await StartAsync();
        using var trainer = new ExternalTrainer("ada", fake.Address, NullLogger<ExternalTrainer>.Instance, _clock);
        await trainer.ObjectionAsync(FakeTrainer.Job, CancellationToken.None);
        _clock.IsLate = true;

        await trainer.ObjectionAsync(FakeTrainer.Job, CancellationToken.None);

        Assert.Single(fake.Asked);
        Assert.Equal(4u, trainer.KeptJobs);
    }

    private static Task<FakeTrainer> StartAsync() =>
        new FakeTrainer((_, _, _, _) => Task.CompletedTask) { Description = new TrainerDescription { KeptJobs = 4 } }.StartAsync();

    private sealed class LateClock : TimeProvider
    {
        public bool IsLate { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() - (IsLate ? TimeSpan.FromMinutes(1) : TimeSpan.Zero);
    }
}
