using System.Runtime.InteropServices;

namespace DemoFl.Jobs.Tests;

public sealed class StrategyMemoryTests : FolderTests
{
    /// <summary>Above gRPC's default limit for a message, and no multiple of a float's size.</summary>
    private const int MemoryBytes = (5 << 20) + 1;

    private readonly Job _job = ExternalJob.Of(1);

    /// <summary>The expected weights are those of PyTorch's SGD with lr 1 and momentum 0.9, for a gradient of -1.</summary>
    [Fact]
    public async Task Resume_LargeMemory_IsRefusedWithoutTheStrategyAndContinuesTheMomentumWithIt()
    {
        Assert.Equal(2.9, await RunAsync(rounds: 2, new Momentum()), 1e-4);

        Assert.Equal(2.9, await RunAsync(rounds: 3, strategy: null), 1e-4);
        Assert.Equal(5.61, await RunAsync(rounds: 3, new Momentum()), 1e-4);
    }

    private async Task<float> RunAsync(int rounds, IStrategy? strategy)
    {
        string folder = Folder["run"];
        var job = _job with { Strategy = strategy, Rules = _job.Rules with { Rounds = rounds } };
        await using var federation = await Federation.StartAsync(job, s => s with { Folder = folder, Resume = Directory.Exists(folder) });
        federation.JoinAll(Enumerable.Range(0, 3).Select(_ => StubTrainer.Moving((_, _) => 1, 10)));
        await federation.FinishAsync(succeeded: strategy is not null);
        return federation.CommittedModel()[0];
    }

    /// <summary>Keeps its velocity in front of bytes that are no finite floats.</summary>
    private sealed class Momentum : IStrategy
    {
        public void Step(StrategyRound round, Span<float> model)
        {
            float velocity = round.Mean.Span[0];
            if (round.Memory is not [])
            {
                Assert.Equal(MemoryBytes, round.Memory.Length);
                Assert.False(round.Memory.AsSpan(sizeof(float)).ContainsAnyExcept(byte.MaxValue));
                velocity += 0.9f * MemoryMarshal.Read<float>(round.Memory);
            }

            model[0] += velocity;
            round.Memory = new byte[MemoryBytes];
            Array.Fill(round.Memory, byte.MaxValue);
            MemoryMarshal.Write(round.Memory, velocity);
        }
    }
}
