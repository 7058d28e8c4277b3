using System.Collections.Concurrent;
using DemoFl.Chaos.Oracle;
using DemoFl.Chaos.Scenarios.Network;

namespace DemoFl.Chaos.Scenarios;

/// <summary>Three sites lose a leader in every round: once with leaders that have no data, and once by themselves.</summary>
internal sealed class SparesLead : IScenario
{
    private const int Kills = 20;

    public string Name => "spares";

    public string Did =>
        $"in each of {Kills} rounds, SIGKILL to a leader while three sites train, and a restart; first four nodes without data are the "
        + "only candidates, then the sites lead";

    public string Expected => "every model equals the oracle; with nodes without data, no round aborts and nobody trains twice";

    public async Task<IReadOnlyList<ChaosResult>> RunAsync(Workshop workshop, CancellationToken cancellation) =>
        [await RunAsync(workshop, ["spare-1", "spare-2", "spare-3", "spare-4"], cancellation), await RunAsync(workshop, [], cancellation)];

    private static async Task<ChaosResult> RunAsync(Workshop workshop, string[] spares, CancellationToken cancellation)
    {
        var job = new Dictionary<string, string>
        {
            ["candidates"] = spares is [] ? "none" : string.Join(',', spares),
            ["upload-deadline"] = "2m",
        };
        var plan = new FederationPlan
        {
            Nodes = 3,
            Spares = spares,
            Rounds = 1 + Kills,
            Job = job,
        };
        await using var federation = await ProcessFederation.PrepareAsync(workshop, plan);
        var trainings = new ConcurrentQueue<string>();
        federation.Trainer.Began += (site, model) => trainings.Enqueue($"{site} {ExactModel.HashOf(model)}");
        federation.Trainer.Hold(fromRound: 1, federation.Nodes);
        await federation.StartServerAsync(cancellation);
        federation.StartNodes([.. spares, .. federation.Nodes]);

        // The first round may open before the last spare has joined, so it has no fault.
        await Task.WhenAll(spares.Select(spare => KeyedAsync(federation, spare, from: 0, cancellation)));
        ulong round = await CommitAsync(federation, round: 1, cancellation);
        for (int kill = 0; kill < Kills; kill++)
        {
            await federation.Trainer.HeldAsync(federation.Nodes, cancellation).WaitAsync(workshop.Patience, cancellation);
            round = await KillAsync(federation, federation.Leaders[kill % plan.Leaders], round, cancellation);
            round = await CommitAsync(federation, round, cancellation);
        }

        var findings = new Findings();
        int aborts = federation.Events.All.Count(e => e.IsOfServer && e.Kind == "aborted");
        int repeated = trainings.Count - trainings.Distinct().Count();
        findings.Require(spares is [] || aborts == 0, $"{aborts} rounds aborted");
        findings.Require(spares is [] || repeated == 0, $"{repeated} of {trainings.Count} trainings were repeats");
        var facts = federation.Facts();
        findings.Require(facts.AreRight && facts.Committed.Count == plan.Rounds, $"{facts}");
        federation.Succeeded(findings.AllHold);
        return new ChaosResult(
            $"{Kills} kills",
            spares is [] ? "leading site" : "leading spare",
            "training",
            $"{findings}",
            findings.AllHold
        );
    }

    /// <summary>Kills a leader and starts it again. Returns the round that is open then: the same one, unless it has aborted.</summary>
    private static async Task<ulong> KillAsync(ProcessFederation federation, string leader, ulong round, CancellationToken cancellation)
    {
        int from = federation.Events.Now;
        await federation.KillAsync(leader);
        var outcome = await federation.Events.WaitAsync(
            from,
            e => e is { IsOfServer: true, Kind: "resumed" or "aborted" },
            "the round resumes or aborts",
            cancellation
        );
        federation.StartNodes(leader);
        await KeyedAsync(federation, leader, outcome.Index, cancellation);
        return outcome.Kind == "resumed"
            ? round
            : (await federation.ServerSaysAsync(outcome.Index, "roundStarted", cancellation)).Round!.Value;
    }

    /// <summary>Lets the sites finish one round, and holds them in the next, whose number it returns.</summary>
    private static async Task<ulong> CommitAsync(ProcessFederation federation, ulong round, CancellationToken cancellation)
    {
        federation.Trainer.ReleaseThrough(round);
        await federation.CommitAsync(0, cancellation, round);
        return round + 1;
    }

    private static Task<ChaosEvent> KeyedAsync(ProcessFederation federation, string node, int from, CancellationToken cancellation) =>
        federation.Events.WaitAsync(
            from,
            e => e.Source == node && e.Kind == "keysEstablished",
            $"{node} has keys with the leaders",
            cancellation
        );
}
