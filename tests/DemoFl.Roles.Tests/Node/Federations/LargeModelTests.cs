using DemoFl.Relay.Backups;
using DemoFl.Sharing;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Models just above the size from which vectors are mapped, streamed and encoded in place.</summary>
[Slow]
public sealed class LargeModelTests
{
    private const int Length = LargeVectors.MinLength + 1001;

    private static readonly float[] Start = [.. Enumerable.Range(0, Length).Select(i => i % 1009 / 1009f)];

    [Theory]
    [InlineData(Layout.Masked, 16, true, 1e-4)]
    [InlineData(Layout.Rotating, 64, false, 1e-6)]
    [InlineData(Layout.Plain, 32, false, 1e-6)]
    internal async Task Run_InAnyMode_CommitsTheWeightedMean(Layout layout, int ring, bool isCompressed, double tolerance)
    {
        var rules = Rules.Of(nodes: 3, rounds: 1, layout, ring);
        await using var federation = await StartAsync(rules with { Encoding = rules.Encoding with { IsRotated = isCompressed, Clip = 4 } });
        Join(federation);
        await federation.CompleteAsync();

        Assert.InRange(Error(federation.CommittedModel(), rounds: 1), 0, tolerance);
    }

    /// <summary>With the default, exact averaging. Clipped averaging would cap these counts, and so miss the mean.</summary>
    [Fact]
    public async Task Run_ServerCrashesWhileClosing_FinishesThatRoundAndIsBackedUp()
    {
        // With a leader that is no party, the round has a closing record.
        await using var federation = await StartAsync(Rules.Of(nodes: 4, rounds: 2) with { Options = new(Tensors: 1), Leaders = 4 });
        var struck = federation.StrikeServerAsync(new Round(2), RoundStage.Committing);
        var onlyLeads = new NodePolicy(PartyRule: (_, _) => new PartyRefusal("it only leads", "it only leads"));
        federation.Join("leader", StubTrainer.Steady(), options => options with { Policy = onlyLeads });
        Join(federation, samples: 3000);
        await struck;
        await federation.ReviveServerAsync();
        await federation.CompleteAsync();
        using var folder = new TemporaryFolder();
        RunBackup.Create(federation.RunFile(""), folder["backup.tar"]);
        RunBackup.Restore(folder["backup.tar"], folder["again"]);

        Assert.InRange(Error(Safetensors.Read(folder["again/checkpoints/round-000002.safetensors"]).Values, rounds: 2), 0, 1e-6);
    }

    /// <summary>Every checkpoint of a billion rounds takes 17 PB.</summary>
    [Fact]
    public async Task Run_KeepingMoreCheckpointsThanFit_WarnsOfTheDisk()
    {
        await using var federation = await StartAsync(Rules.Of(nodes: 3, rounds: 1_000_000_000), s => s with { OlderCheckpoints = null });
        Join(federation);

        var warning = await federation.Events.WhenAsync<CoordinatorEvent.Warning>();

        Assert.Contains("Free some space", warning.Reason, StringComparison.Ordinal);
        await federation.StopServerAsync();
    }

    private static float StepAt(int i) => ((i % 251) - 125) * 1e-5f;

    private static Task<Federation> StartAsync(CoordinatorRules rules, Func<Relay.ServerSettings, Relay.ServerSettings>? with = null) =>
        Federation.StartAsync(
            new Job(
                "large",
                new ParameterLayout([new TensorShape("w", [Length])]),
                Start,
                rules with
                {
                    Training = Rules.PlanOf(Length) with { Model = TrainingPlan.ExternalModel },
                }
            ),
            with
        );

    private static void Join(Federation federation, int samples = 30) =>
        federation.JoinAll(Enumerable.Range(1, 3).Select(party => StubTrainer.Moving((_, i) => party * StepAt(i), samples * party)));

    /// <summary>The weighted mean of the steps is (1 + 4 + 9) / (1 + 2 + 3).</summary>
    private static double Error(float[] model, int rounds)
    {
        double most = 0;
        for (int i = 0; i < Length; i++)
        {
            most = Math.Max(most, Math.Abs(model[i] - Start[i] - (rounds * 14.0 / 6 * StepAt(i))));
        }

        return most;
    }
}
