namespace DemoFl.Chaos.Scenarios.Institutions;

/// <summary>Institutions that live and do not reach each other: one stands still, a few are cut off, one way is cut.</summary>
internal static class Partings
{
    /// <summary>Rounds in which all must be, of those that are committed while one way is cut; the first two may lack somebody.</summary>
    private const int RoundsWhileCut = 5, RoundsToAdapt = 2;

    public static IReadOnlyList<AllianceCase> All { get; } =
    [
        new("freeze", "coordinator", FreezeAsync),
        new("cut off, stalled", "2 with coordinator", run => PartAsync(run, withCoordinator: true, (streets, few) => streets.Stall(few))),
        new("cut off, reset", "2 with coordinator", run => PartAsync(run, withCoordinator: true, (streets, few) => streets.CutOff(few))),
        new("cut off, stalled", "2 others", run => PartAsync(run, withCoordinator: false, (streets, few) => streets.Stall(few))),
        new("cut off, reset", "2 others", run => PartAsync(run, withCoordinator: false, (streets, few) => streets.CutOff(few))),
        new("one way cut", "leader to member", run => CutAsync(run, LeaderOf(run), (streets, leader, member) => streets.CutOneWay(leader, member))),
        new("one way cut", "member to leader", run => CutAsync(run, LeaderOf(run), (streets, leader, member) => streets.CutOneWay(member, leader))),
        new("one way stalled", "member to leader", run => CutAsync(run, LeaderOf(run), (streets, leader, member) => streets.StallOneWay(member, leader))),
        new("both ways cut", "leader and member", run => CutAsync(run, LeaderOf(run), (streets, leader, member) => streets.Cut(leader, member))),
        new("one way cut", "coordinator to member", run => CutAsync(run, run.Coordinator, (streets, coordinator, member) => streets.CutOneWay(coordinator, member))),

        // A node goes to the coordinator itself, and by way of nobody: it stays out for as long as it cannot.
        new("one way cut", "member to coordinator", run => CutAsync(run, run.Coordinator, (streets, coordinator, member) => streets.CutOneWay(member, coordinator), without: 1)),
    ];

    private static string LeaderOf(AllianceRun run) => run.Alliance.Leaders.First(n => n != run.Coordinator);

    /// <summary>For as long as the others need to elect another one and to commit a round.</summary>
    private static async Task FreezeAsync(AllianceRun run)
    {
        var alliance = run.Alliance;
        await alliance.HoldTrainingAsync(run.Cancellation);
        var (from, frozen) = (alliance.Events.Now, AllianceRun.Now);
        alliance.Freeze(run.Coordinator);
        alliance.Trainer.Release();
        run.Timed(await alliance.CommitAsync(from, run.Cancellation), frozen, frozen);
        int awake = alliance.Events.Now;
        alliance.Continue(run.Coordinator);
        await run.WholeAsync(awake);
    }

    private static async Task PartAsync(AllianceRun run, bool withCoordinator, Action<Streets, int[]> part)
    {
        var alliance = run.Alliance;
        string[] few = [.. run.Except(run.Coordinator).Prepend(run.Coordinator).Skip(withCoordinator ? 0 : 1).Take(2)];
        ulong round = await alliance.HoldTrainingAsync(run.Cancellation);
        var (from, parted) = (alliance.Events.Now, AllianceRun.Now);
        part(alliance.Streets, [.. few.Select(alliance.PlaceOf)]);
        alliance.Trainer.Release();
        var commit = await alliance.CommitAsync(from, run.Cancellation);
        run.Timed(commit, parted, parted);
        await alliance.CommitAsync(commit.Index + 1, run.Cancellation);
        run.RequireNoCommit(from, round, few);
        int healed = alliance.Events.Now;
        alliance.Streets.Heal();
        await run.WholeAsync(healed);
    }

    private static async Task CutAsync(AllianceRun run, string one, Action<Streets, int, int> cut, int without = 0)
    {
        var alliance = run.Alliance;
        string member = alliance.Followers.First(n => n != run.Coordinator);
        await alliance.HoldTrainingAsync(run.Cancellation);
        var (from, struck) = (alliance.Events.Now, AllianceRun.Now);
        cut(alliance.Streets, alliance.PlaceOf(one), alliance.PlaceOf(member));
        alliance.Trainer.Release();
        var commits = new List<ChaosEvent>();
        while (commits.Count < RoundsWhileCut)
        {
            commits.Add(await alliance.CommitAsync(commits.Count == 0 ? from : commits[^1].Index + 1, run.Cancellation));
        }

        run.Timed(commits[0], struck, struck);
        int[] parties = [.. commits.Select(c => (int)c.Line["intersection"]!)];
        run.Findings.Require(parties.Skip(RoundsToAdapt).All(n => n == alliance.Nodes.Count - without), $"{string.Join(", ", parties)} parties in the rounds while it was cut");
        int healed = alliance.Events.Now;
        alliance.Streets.Heal();
        await run.WholeAsync(healed);
    }
}
