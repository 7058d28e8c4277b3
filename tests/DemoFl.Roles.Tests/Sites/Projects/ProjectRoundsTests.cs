using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Tests;
using DemoFl.Hosting;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>A job that cannot finish within its project's rounds spends none of them.</summary>
[Slow]
public sealed class ProjectRoundsTests
{
    private static readonly string[] Trees = ["task=trees", "max-depth=2", "held-out=0"];

    [Fact]
    public async Task Job_NeedsMoreRoundsThanAreLeft_IsRefusedAndASmallerOneRuns()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=training", "max-rounds=30");
        await RefusesAsync("needs 107 rounds, and the project trial has 30 left", [.. Trees, "rounds=50"]);
        await RefusesAsync("the project trial has 30 left", "model=linear", "solver=sgd", "rounds=30");

        await service.StewardAsync("north", "--set", "max-rounds=13");
        await service.UntilStandingAsync("north", standing => (int?)standing["remaining"]?["rounds"] == 13);
        await RefusesAsync("needs 27 rounds, and the project trial has 13 left at north", [.. Trees, "rounds=10"]);
        await service.AskAsync([.. Trees, "rounds=3"]);

        async Task RefusesAsync(string words, params string[] keys)
        {
            var refusal = await Assert.ThrowsAsync<CliException>(() => service.SubmitAsync(keys));
            Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Job_ThatStopsFittingWhileItIsQueued_FailsBeforeItsFirst()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=training", "max-rounds=100000");
        uint first = await service.SubmitAsync("model=linear", "solver=sgd", "evaluate=false", "rounds=40000");
        uint second = await service.SubmitAsync([.. Trees, "rounds=30000"]);
        await service.StewardAsync("north", "--set", "max-rounds=50000");
        await service.UntilStandingAsync("north", standing => (int?)standing["remaining"]?["rounds"] < 50_000);

        await JobCommand.Create().RunAsync(["stop", $"{first}", .. service.Connection]);
        await service.FailureAsync(second, "The job needs 60,007 rounds");
        Assert.Equal(0u, (await service.EndOfAsync(second)).RoundsCommitted);
    }

    [Fact]
    public async Task Job_ThatCanEndEarly_IsNotHeldToItsLongestRun()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=training", "max-rounds=100");
        await service.AskAsync("model=linear", "solver=lbfgs", "rounds=200");
    }
}
