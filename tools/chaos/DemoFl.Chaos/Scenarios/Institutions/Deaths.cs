using DemoFl.Chaos.Strikes;

namespace DemoFl.Chaos.Scenarios.Institutions;

/// <summary>Institutions' processes end, one or several, and are started again.</summary>
internal static class Deaths
{
    /// <summary>Longer than two elections take.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromSeconds(4);

    /// <summary>What the coordinator has just said when somebody dies.</summary>
    private static readonly (string What, Func<ChaosEvent, bool> Is)[] Moments =
    [
        ("an election begins", e => e.Kind == "electionStarted"),
        ("leaders are seated", e => e.Kind == "leadersSeated"),
        ("a round opens", e => e.IsOpening),
        ("a round closes", e => e.Reached("Agreeing")),
        ("a round is being committed", e => e.Reached("Committing")),
    ];

    private static readonly (string Role, Func<ProcessAlliance, string> Victim)[] Roles =
    [
        ("coordinator", alliance => alliance.Coordinator),
        ("leader", alliance => alliance.Leaders.First(n => n != alliance.Coordinator)),
        ("member", alliance => alliance.Followers.First(n => n != alliance.Coordinator)),
    ];

    /// <summary>One of each role at each moment.</summary>
    public static IEnumerable<AllianceCase> OfOne =>
        from role in Roles from moment in Moments select new AllianceCase("kill", role.Role, run => KillAsync(run, role.Victim, moment.What, moment.Is));

    /// <summary>Several at once.</summary>
    public static IReadOnlyList<AllianceCase> OfMany { get; } =
    [
        new("kill", "2 of 5", TwoAsync),
        new("kill", "3 of 5", ThreeAsync),
        new("kill", "all", AllAsync),
    ];

    private static async Task KillAsync(AllianceRun run, Func<ProcessAlliance, string> victim, string what, Func<ChaosEvent, bool> moment)
    {
        var strike = await Strike.OnAsync(run.Alliance, moment, () => [victim(run.Alliance)], what, run.Cancellation);
        run.Phase = strike.Moment.Phase.Word();
        run.Alliance.Start(strike.Victims);
        await run.RecoverAsync(strike.From, strike.At);
    }

    /// <summary>The coordinator and another one; those that are left go on before they are back.</summary>
    private static async Task TwoAsync(AllianceRun run)
    {
        await run.Alliance.HoldTrainingAsync(run.Cancellation);
        var strike = await Strike.NowAsync(run.Alliance, run.Coordinator, run.Except(run.Coordinator)[0]);
        run.Alliance.Trainer.Release();
        run.Timed(await run.Alliance.CommitAsync(strike.From, run.Cancellation), strike.At, strike.At);
        int from = run.Alliance.Events.Now;
        run.Alliance.Start(strike.Victims);
        await run.WholeAsync(from);
    }

    /// <summary>The coordinator and another one are left, and must do nothing by themselves.</summary>
    private static async Task ThreeAsync(AllianceRun run)
    {
        ulong round = await run.Alliance.HoldTrainingAsync(run.Cancellation);
        string[] left = [run.Coordinator, run.Except(run.Coordinator)[0]];
        var strike = await Strike.NowAsync(run.Alliance, run.Except(left));
        run.Alliance.Trainer.Release();

        // That nothing happens is told by nobody: the time itself is the fault.
        await Task.Delay(Watch, run.Cancellation);
        run.RequireNoCommit(strike.From, round, left);
        var (from, started) = (run.Alliance.Events.Now, AllianceRun.Now);
        run.Alliance.Start(strike.Victims);
        await run.RecoverAsync(from, started, missing: 1);
    }

    private static async Task AllAsync(AllianceRun run)
    {
        var strike = await Strike.OnAsync(
            run.Alliance, e => e.Reached("Committing"), () => run.Alliance.Nodes, "a round is being committed", run.Cancellation);
        run.Phase = strike.Moment.Phase.Word();
        run.Alliance.Start(strike.Victims);
        await run.RecoverAsync(strike.From, strike.At, missing: 3);
    }
}
