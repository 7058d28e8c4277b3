using System.Globalization;

namespace DemoFl.Simulation.Tests;

/// <summary>Seeds run without a broken promise: those that once broke one, and a fixed range.</summary>
[Slow]
public class SeedTests
{
    private const int SeedsOfBlock = 100;

    /// <summary>Above the seeds of other tests. Low seeds lack the scenarios that were added later.</summary>
    private const ulong LowestSeed = 20_000;

    public static TheoryData<int> BlocksOfSeeds => [.. Enumerable.Range(0, Effort.Of(2, 4))];

    [Fact]
    public void Run_SeedsThatOnceBrokeAPromise_BreakNone()
    {
        var seeds = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "regression-seeds.txt"))
            .Where(l => l.Length > 0 && l[0] != '#').Select(l => ulong.Parse(l.Split(' ')[0], CultureInfo.InvariantCulture)).ToArray();
        Assert.NotEmpty(seeds);
        foreach (ulong seed in seeds)
        {
            Keeps(seed);
            ScenarioDraw.WithoutExactAveraging(seed).Ran();
        }
    }

    [Theory]
    [MemberData(nameof(BlocksOfSeeds))]
    [Trait("Seeds", "Shifted")]
    public void Run_FixedSeeds_BreakNoPromise(int block)
    {
        ulong first = LowestSeed + (ulong)TestSeeds.First + (ulong)(block * SeedsOfBlock);
        Parallel.For(0, SeedsOfBlock, i => Keeps(first + (ulong)i));
    }

    [Fact]
    public void FirstViolation_SoundMachines_IsNull() => Assert.Null(Simulations.FirstViolation(0, 50));

    private static void Keeps(ulong seed)
    {
        var run = Simulations.Run(ScenarioDraw.From(seed));
        Assert.True(run.Violation is null, $"{run}\nTo repeat: scripts/verify simulate --seed {seed}");
    }
}
