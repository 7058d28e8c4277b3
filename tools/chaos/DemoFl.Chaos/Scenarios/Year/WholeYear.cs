using System.Diagnostics;
using System.Globalization;
using DemoFl.Chaos.Scenarios.Network;

namespace DemoFl.Chaos.Scenarios.Year;

/// <summary>A year of unattended operation, compressed into <c>--minutes</c>.</summary>
internal sealed class WholeYear : IScenario
{
    private const int Weeks = 52;
    private const int WeeksOfCertificate = 10;

    /// <summary>Short enough for many rounds, long enough to leave CPU time for the incidents.</summary>
    private static readonly TimeSpan Training = TimeSpan.FromMilliseconds(300);

    /// <summary>The longest time without a committed round, whatever happens.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(30);

    public string Name => "year";

    public string Did =>
        "52 weeks of three servers and eight nodes over TLS: members leave and join, certificates are renewed before they end, machines die, disks are lost, clocks jump by six hours, and "
        + "all are upgraded one by one (--newer PROGRAM); a service manager starts again what ended, by the rules of deploy/systemd";

    public string Expected =>
        $"a round is committed every {Bound.TotalSeconds:0} s at least, all models equal the oracle, and nobody needs a person";

    public async Task<IReadOnlyList<ChaosResult>> RunAsync(Workshop workshop, CancellationToken cancellation)
    {
        string folder = Directory.CreateTempSubdirectory("demofl-chaos-year-").FullName;
        try
        {
            using var authority = new TestAuthority(folder);
            return [await RunAsync(workshop, authority, folder, cancellation)];
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<ChaosResult> RunAsync(
        Workshop workshop,
        TestAuthority authority,
        string folder,
        CancellationToken cancellation
    )
    {
        var week = workshop.Length / Weeks;
        var validFor = week * WeeksOfCertificate;
        string[] nodes = [.. Enumerable.Range(1, 8).Select(i => $"node-{i}")],
            servers = ["server-1", "server-2", "server-3"];
        var clocks = FakeClock.Missing is null
            ? nodes.Concat(servers).ToDictionary(n => n, n => new FakeClock(Path.Combine(folder, $"{n}.clock")))
            : null;
        foreach (var clock in clocks?.Values ?? Enumerable.Empty<FakeClock>())
        {
            clock.Set(TimeSpan.Zero);
        }

        var certificates = new Dictionary<string, IReadOnlyList<string>>();
        var first = validFor + workshop.Patience;
        Array.ForEach(servers, s => certificates[s] = authority.IssueServer(first, s).Arguments);
        Life? life = null;
        var plan = new FederationPlan
        {
            Nodes = nodes.Length,
            Continues = true,
            Dimension = 64,
            Rounds = 1_000_000,
            Scheme = "https",
            Job = new Dictionary<string, string>
            {
                ["parties"] = "5",
                ["upload-deadline"] = "5s",
                ["close-deadline"] = "3s",
                ["tenure"] = "50",
            },
            LaunchOf = name => new Launch
            {
                Program = life?.Programs.GetValueOrDefault(name),
                Environment = clocks?[name].Environment ?? Launch.Plain.Environment,
                Arguments = certificates.TryGetValue(name, out var own)
                    ? [.. own, "--tls-client-ca", authority.File]
                    : ["--tls-ca", authority.File],
            },
        };
        await using var cluster = await ProcessCluster.StartAsync(workshop, plan, servers.Length, cancellation, prepared =>
            Array.ForEach(nodes, n => authority.IssueNode(prepared.KeyFolder, n, first))
        );
        cluster.Trainer.Pace = Training;
        var manager = new ServiceManager(cluster, workshop.Tell);
        life = new Life(cluster, manager, authority, clocks, validFor);
        manager.Meanwhile = life.Renew;
        long began = Stopwatch.GetTimestamp();
        int from = cluster.Events.Now;
        for (int number = 1; number <= Weeks; number++)
        {
            life.SetClocksRight();
            string what = await HappenAsync(life, cluster, number, workshop.Newer ?? workshop.Program, cancellation);
            workshop.Tell($"  week {number}: {what}");
            await manager.WhileAsync(cluster.CommitAsync(cluster.Events.Now, cancellation), cancellation);
            if ((number * week) - Stopwatch.GetElapsedTime(began) is { Ticks: > 0 } rest)
            {
                await manager.WhileAsync(RestAsync(rest, cancellation), cancellation);
            }
        }

        return await ConcludeAsync(cluster, manager, life, from, cancellation);
    }

    /// <summary>A month has four weeks, and every third of them ends with an upgrade or a renewal.</summary>
    private static Task<string> HappenAsync(Life life, ProcessCluster cluster, int week, string newer, CancellationToken cancellation) =>
        (week % 13) switch
        {
            1 or 5 or 9 => life.RenewAsync(),
            2 => life.LeaveAsync(cancellation),
            3 => life.LoseMachineAsync(cluster.Servers, cancellation),
            4 => life.LoseDiskAsync(cancellation),
            6 => life.JoinAsync(cancellation),
            7 or 10 => life.SetClockAsync(),
            8 => life.LoseMachineAsync(life.Members, cancellation),
            11 => ResetAsync(cluster),
            12 => life.UpgradeAsync(newer, cancellation),
            _ => life.LeaveAsync(cancellation),
        };

    private static Task<string> ResetAsync(ProcessCluster cluster)
    {
        cluster.ResetNodes();
        return Task.FromResult("a switch restarts, and all connections of nodes end");
    }

    private static async Task<bool> RestAsync(TimeSpan rest, CancellationToken cancellation)
    {
        await Task.Delay(rest, cancellation);
        return true;
    }

    private static async Task<ChaosResult> ConcludeAsync(
        ProcessCluster cluster,
        ServiceManager manager,
        Life life,
        int from,
        CancellationToken cancellation
    )
    {
        bool IsCommitOfAll(ChaosEvent happened) => happened.IsCommit && (int?)happened.Line["intersection"] == life.Members.Count;
        var committed = cluster.Events.WaitAsync(cluster.Events.Now, IsCommitOfAll, "a round of all members is committed", cancellation);
        await manager.WhileAsync(committed, cancellation);
        var commits = cluster.Events.From(from).Where(e => e.IsCommit).ToArray();
        var longest = commits.Zip(commits.Skip(1), (one, next) => Stopwatch.GetElapsedTime(one.At, next.At)).Max();
        await cluster.KillAsync(cluster.Servers);
        cluster.Audit.Look(cluster.RunFolderOf);
        cluster.Audit.Compare(cluster.Events.All);
        cluster.Audit.CompareModels(cluster.RunFolderOf);
        var findings = new Findings();
        findings.Tell(
            string.Create(CultureInfo.InvariantCulture, $"{Weeks} weeks, {manager.Restarts} processes that ended were started again")
        );
        findings.Require(longest <= Bound, $"never more than {Seconds.Of(longest)} without a committed round");
        findings.Require(cluster.Audit.Wrong.Count == 0, $"{cluster.Audit}");
        findings.Require(manager.Stuck.Count == 0, manager.Stuck.Count == 0 ? "nobody needed a person" : string.Join("; ", manager.Stuck));
        cluster.Succeeded(findings.AllHold);
        return new ChaosResult("all", "all", "a year", findings.ToString(), findings.AllHold, longest);
    }
}
