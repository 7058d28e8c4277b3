using System.Globalization;
using DemoFl.Chaos.Scenarios.Network;

namespace DemoFl.Chaos.Scenarios.Institutions;

/// <summary>A whole run of institutions with one trouble after another, in an order that is drawn, each kind as often as any other.</summary>
internal static class AllianceEndurance
{
    /// <summary>Committed rounds between two troubles.</summary>
    private const int Every = 3;

    public static async Task<ChaosResult> RunAsync(Workshop workshop, int rounds, CancellationToken cancellation)
    {
        await using var alliance = await ProcessAlliance.StartAsync(workshop, InstitutionFaults.Plan with { Rounds = rounds });
        try
        {
            return await RunAsync(workshop, alliance, rounds, cancellation);
        }
        catch (ChaosException e)
        {
            return new ChaosResult("endurance", "all", "all", $"{alliance.Fallen} {e.Message}", Ok: false);
        }
    }

    private static async Task<ChaosResult> RunAsync(Workshop workshop, ProcessAlliance alliance, int rounds, CancellationToken cancellation)
    {
        var times = new List<TimeSpan>();
        var drawn = new Queue<Trouble>();
        for (int committed = Every; committed < rounds; committed += Every)
        {
            await CommittedAsync(alliance, committed, cancellation);
            if (drawn.Count == 0)
            {
                drawn = new Queue<Trouble>(Trouble.All.Shuffle());
            }

            workshop.Tell($"  round {committed} of {rounds}: {drawn.Peek().Name}");
            times.Add(await SufferAsync(alliance, drawn.Dequeue(), cancellation));
        }

        foreach (string name in alliance.Nodes)
        {
            await alliance.Events.WaitAsync(0, e => e.Source == name && e.Kind == "finished" && (bool?)e.Line["succeeded"] == true, $"{name} has finished", cancellation);
        }

        alliance.Audit.Look(alliance.RunFolderOf, isOver: true);
        bool ok = alliance.Audit.IsRight && alliance.Audit.Rounds == rounds;
        alliance.Succeeded(ok);
        times.Sort();
        string happened = string.Create(
            CultureInfo.InvariantCulture,
            $"{alliance.Audit.Rounds} committed, {alliance.Audit.GapsSince(0)} came to nothing, {times.Count} troubles, a median of {Seconds.Of(times[times.Count / 2])} to the next commit; all finished; {alliance.Audit}");
        return new ChaosResult("endurance", "all", "all", happened, ok, times[^1]);
    }

    /// <summary>Waits until so many rounds are committed, by whose word ever.</summary>
    private static Task<ChaosEvent> CommittedAsync(ProcessAlliance alliance, int count, CancellationToken cancellation)
    {
        var seen = new HashSet<ulong>();
        return alliance.Events.WaitAsync(0, e => e.Kind == "roundAgreed" && seen.Add(e.Round!.Value) && seen.Count >= count, $"{count} rounds are committed", cancellation);
    }

    private static async Task<TimeSpan> SufferAsync(ProcessAlliance alliance, Trouble trouble, CancellationToken cancellation)
    {
        var (from, began) = (alliance.Events.Now, AllianceRun.Now);
        var end = await trouble.BeginAsync(alliance);
        if (!trouble.LeavesMajority)
        {
            end();
        }

        var commit = await alliance.CommitAsync(from, cancellation);
        if (trouble.LeavesMajority)
        {
            end();
        }

        return commit.Since(began);
    }
}
