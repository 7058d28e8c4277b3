using System.Collections.Concurrent;
using System.Diagnostics;
using DemoFl.Chaos.Oracle;
using DemoFl.Chaos.Scenarios.Network;

namespace DemoFl.Chaos.Scenarios.Servers;

/// <summary>Changes the members of a federation that was set up from kits, while one job runs.</summary>
internal sealed class MembershipChanges : IScenario
{
    /// <summary>Rounds to watch after a change. The round that is open at a removal may still include the removed site.</summary>
    private const ulong RoundsToWatch = 10;

    public string Name => "membership";

    public string Did =>
        "three servers and four sites are set up from kits; during a job the organiser adds a site, removes a leader and replaces the "
        + "coordinating server; then all servers are killed, and restart with the removed site from their first kits";

    public string Expected => "no committed round is lost, only newcomers install a kit, and the removed site never trains again";

    public async Task<IReadOnlyList<ChaosResult>> RunAsync(Workshop workshop, CancellationToken cancellation)
    {
        await using var group = new ProcessConsortium(workshop, ServerFaults.Plan with { Nodes = 5, Continues = true });
        string[] servers = ["s1", "s2", "s3"],
            sites = [.. group.Nodes];
        var audit = new ClusterAudit(group.Plan.Dimension, sites, [.. servers, "s4"]);
        var asked = new ConcurrentDictionary<string, int>();
        await group.FoundAsync(servers, sites[..4], cancellation);
        group.Trainer.Pace = TimeSpan.FromMilliseconds(100);
        group.Trainer.Asked += (site, _) => asked.AddOrUpdate(site, 1, (_, calls) => calls + 1);
        await group.Events.WaitAsync(0, e => e.Kind == "follows", "a server coordinates", cancellation);
        await group.RunAsync(
            cancellation,
            ["job", "submit", .. FederationCommand.SettingsOf(group), "--set=parties=4", "--set=processes=4"]
        );
        await RoundsAsync("set up", parties: 4);

        await group.ChangeAsync(servers, sites, cancellation);
        await RoundsAsync($"added {sites[4]}", parties: 5);

        string removed = group.Events.All.Last(e => e.Kind == "slotTaken").Source;
        sites = [.. sites.Except([removed])];
        await group.ChangeAsync(servers, sites, cancellation);
        await RoundsAsync($"removed {removed}", parties: 4);
        int callsAtRemoval = asked[removed];

        string replaced = Coordinator();
        servers = [.. servers.Except([replaced]), "s4"];
        await group.ChangeAsync(servers, sites, cancellation);
        int exitCode = await group.Of(replaced).Completion.WaitAsync(workshop.Patience, cancellation);
        await RoundsAsync($"replaced {replaced}", parties: 4);

        await group.KillAsync([.. servers, removed]);
        audit.Look(group.JobFolderOf);

        // The removed site forgets its removal, and knows the new server, so only the servers keep it out.
        await File.AppendAllTextAsync(Path.Combine(group.HomeOf(removed), "node.yaml"), $"server: {group.UrlOf("s4")}\n", cancellation);
        Array.ForEach(Directory.GetFiles(group.HomeOf(removed), "*.roster", SearchOption.AllDirectories), File.Delete);
        Array.ForEach([.. servers, removed], name => group.Start(name));
        await RoundsAsync("restarted the servers", parties: 4);

        // The new server must be a full member: without it, the one that remains has no majority.
        string killed = Coordinator() == "s4" ? servers[0] : Coordinator();
        await group.KillAsync(killed);
        await RoundsAsync($"killed {killed}", parties: 4);

        // The analyst's profile does not list the new server, which may coordinate now.
        await group.RunAsync(cancellation, "job", "list");
        workshop.Tell($"  listed the jobs while {Coordinator()} coordinates");

        var refused = group.Of(removed);
        await group.KillAsync([.. servers.Except([killed]), removed]);
        audit.Look(group.JobFolderOf);
        audit.Compare(group.Events.All);
        var commits = group.Events.All.Where(IsCommit).ToArray();
        var findings = new Findings();
        findings.Require(audit.Wrong.Count == 0 && audit.Rounds > 0, $"{audit}");
        findings.Require(asked[removed] == callsAtRemoval, $"{removed} trained {asked[removed] - callsAtRemoval} times after its removal");
        string? reason = Array.FindLast(refused.Errors.Split('\n'), line => line.Contains("roster", StringComparison.Ordinal));
        findings.Require(reason is not null, $"it was told: {reason}");
        findings.Require(exitCode == 0, $"{replaced} ended with code {exitCode}");
        findings.Require(group.Fallen.Length == 0, group.Fallen.Length == 0 ? "no other process ended" : group.Fallen);
        group.Succeeded(findings.AllHold);
        var longest = commits.Zip(commits.Skip(1), (one, next) => Stopwatch.GetElapsedTime(one.At, next.At)).Max();
        return [new ChaosResult("membership", "all", "all", findings.ToString(), findings.AllHold, longest)];

        string Coordinator() => group.Events.All.Last(e => e.Kind == "follows").Text("coordinator");

        async Task RoundsAsync(string change, int parties)
        {
            long began = Stopwatch.GetTimestamp();
            var first = await group.Events.WaitAsync(
                group.Events.Now,
                e => IsCommit(e) && (int?)e.Line["parties"] == parties,
                $"{change}: a round of {parties} sites is committed",
                cancellation
            );
            workshop.Tell($"  {change}: round {first.Round} of {parties} sites after {Seconds.Of(Stopwatch.GetElapsedTime(began))}");
            await group.Events.WaitAsync(
                first.Index,
                e => IsCommit(e) && e.Round >= first.Round + RoundsToWatch,
                "the job continues",
                cancellation
            );
            audit.Look(group.JobFolderOf);
        }
    }

    private static bool IsCommit(ChaosEvent happened) => happened.Kind == "roundAgreed";
}
