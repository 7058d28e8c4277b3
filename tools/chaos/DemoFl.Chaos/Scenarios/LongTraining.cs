using System.Diagnostics;
using DemoFl.Chaos.Oracle;
using DemoFl.Chaos.Scenarios.Network;
using DemoFl.Chaos.Training;
using DemoFl.Learning;

namespace DemoFl.Chaos.Scenarios;

/// <summary>Mild faults while every site trains for minutes: one fault in each round of a job with default settings.</summary>
internal sealed class LongTraining : IScenario
{
    private const int KMin = 3;

    /// <summary>The server's pings find a silent connection within this time. A shorter partition also resets its connections.</summary>
    private static readonly TimeSpan Notice = TimeSpan.FromSeconds(32);

    private enum Fault
    {
        Stall,
        Partition,
        LeaderKilled,
        ServerRestart,
        TrainerRestart,
    }

    public string Name => "long-training";

    public string Did =>
        "a service with three, then five sites that train for 150 s: the server's link stalls for 5 s, a site is partitioned for 90 s, "
        + "a leader is killed, the server restarts, a trainer restarts";

    public string Expected =>
        "the job succeeds, every model equals the oracle, and a site trains twice on one model only if its update had left or its "
        + "process died";

    public async Task<IReadOnlyList<ChaosResult>> RunAsync(Workshop workshop, CancellationToken cancellation) =>
        [await RunAsync(workshop, sites: 3, cancellation), await RunAsync(workshop, sites: 5, cancellation)];

    private static async Task<ChaosResult> RunAsync(Workshop workshop, int sites, CancellationToken cancellation)
    {
        var faults = Enum.GetValues<Fault>();
        var time = workshop.TrainingTime;
        long began = Stopwatch.GetTimestamp();
        var patience = workshop.Patience + (3 * time);
        await using var links = new FaultyLinks();
        var plan = new FederationPlan
        {
            Nodes = sites,
            Rounds = faults.Length,
            RouteOf = links.RouteOf,
        };
        await using var service = new ProcessService(workshop, plan);
        await service.StartServerAsync(cancellation);
        foreach (string site in service.Nodes)
        {
            await service.StartTrainerAsync(site, time);
            service.StartNode(site);
        }

        var analyst = service.Submit();
        var deaths = new List<string>();
        foreach (var (earlier, fault) in faults.Index())
        {
            bool IsTraining() => RoundsBegun(service) > earlier;
            await UntilAsync(IsTraining, $"round {earlier + 1} is trained", analyst, patience, cancellation);
            await Task.Delay(time / 5, cancellation);
            workshop.Tell($"  {sites} sites, round {earlier + 1}: {fault}");
            await StrikeAsync(fault, service, links, time, deaths, cancellation);
        }

        await UntilAsync(() => analyst.Completion.IsCompleted, "the job ends", analyst, patience, cancellation);
        var findings = new Findings();
        findings.Require(await analyst.Completion == 0, $"the job ended after {Stopwatch.GetElapsedTime(began).TotalSeconds:0} s");
        var committed = CheckModels(service, findings);
        CheckCalls(service, committed, deaths, findings);
        service.Succeeded(findings.AllHold);
        return new ChaosResult("five faults", $"{sites} sites", "training", findings.ToString(), findings.AllHold);
    }

    /// <summary>The number of models on which enough sites for a round have begun to train.</summary>
    private static int RoundsBegun(ProcessService service)
    {
        var byModel = service.Calls.Distinct().GroupBy(call => call.Model);
        return byModel.Count(calls => calls.Count() >= KMin);
    }

    private static async Task StrikeAsync(
        Fault fault,
        ProcessService service,
        FaultyLinks links,
        TimeSpan time,
        List<string> deaths,
        CancellationToken cancellation
    )
    {
        string site = fault == Fault.LeaderKilled ? service.Events.All.Last(e => e.Kind == "slotTaken").Source : service.Nodes[0];
        switch (fault)
        {
            case Fault.Stall:
                service.Nodes.ToList().ForEach(node => links[node].Stall());
                await Task.Delay(TimeSpan.FromSeconds(5), cancellation);
                service.Nodes.ToList().ForEach(node => links[node].Heal());
                break;
            case Fault.Partition:
                links[site].Stall();
                links[site].IsRefusing = true;
                if (0.6 * time < Notice)
                {
                    links[site].ResetAll();
                }

                await Task.Delay(0.6 * time, cancellation);
                links[site].Heal();
                break;
            case Fault.LeaderKilled:
                deaths.Add(site);
                await service.KillAsync(site);
                service.StartNode(site);
                break;
            case Fault.ServerRestart:
                await service.KillAsync(ProcessFederation.Server);
                await service.StartServerAsync(cancellation);
                break;
            case Fault.TrainerRestart:
                deaths.Add(site);
                await service.StopTrainerAsync(site);
                await Task.Delay(time / 15, cancellation);
                await service.StartTrainerAsync(site, time);
                break;
        }
    }

    /// <summary>Compares each committed model with float64 FedAvg over its parties, to one step of a float between 1 and 2.</summary>
    private static List<CommittedRound> CheckModels(ProcessService service, Findings findings)
    {
        var wrong = new List<string>();
        var records = JournalFile.Read(Path.Combine(service.JobFolder, "journal"));
        var committed = FederationFacts.CommittedIn(records, [], service.NameOf, wrong, new NodeLogs(service).SendersOf);
        float[] last = Safetensors.Read(Path.Combine(service.JobFolder, "checkpoints", committed[^1].Checkpoint)).Values;
        service.Models[ExactModel.HashOf(last)] = last;
        float[] before = GridUpdates.StartOf(last.Length);
        foreach (var commit in committed)
        {
            float[] after = service.Models[commit.ModelHash];
            double[] oracle = FedAvg(before, commit.Parties, last.Length);
            var errors = oracle.Zip(after, (expected, found) => Math.Abs(expected - found));
            if (!errors.All(error => error <= Math.ScaleB(1, -23)))
            {
                wrong.Add($"round {commit.Round} is not the mean of {string.Join(", ", commit.Parties)}");
            }

            before = after;
        }

        string parties = string.Join(", ", committed.Select(commit => commit.Parties.Count));
        findings.Require(committed.Count == service.Plan.Rounds, $"commits of {parties} sites");
        findings.Require(wrong.Count == 0, wrong.Count == 0 ? "every model equals the oracle" : string.Join("; ", wrong));
        return committed;
    }

    private static double[] FedAvg(float[] before, IReadOnlyList<string> parties, int dimension)
    {
        ulong round = GridUpdates.RoundOf(before);
        var weightedSums = new double[dimension];
        long samples = 0;
        foreach (string party in parties)
        {
            long count = GridUpdates.SamplesOf(party);
            float[] delta = GridUpdates.DeltaOf(party, round, dimension);
            samples += count;
            for (int i = 0; i < dimension; i++)
            {
                weightedSums[i] += count * (double)delta[i];
            }
        }

        return [.. before.Select((weight, i) => weight + (weightedSums[i] / samples))];
    }

    private static void CheckCalls(ProcessService service, List<CommittedRound> committed, List<string> deaths, Findings findings)
    {
        int repeated = 0;
        int left = 0;
        int unexplained = 0;
        var logs = new NodeLogs(service);
        foreach (string site in service.Nodes)
        {
            var calls = service.Calls.Where(call => call.Site == site).ToArray();
            int again = calls.Length - calls.Distinct().Count();
            int sentInVain = logs.RoundsSentBy(site).Count(round => !committed.Exists(commit => commit.Round == round));
            repeated += again;
            left += sentInVain;
            unexplained += Math.Max(0, again - sentInVain - deaths.Count(dead => dead == site));
        }

        findings.Tell($"{service.Calls.Count} training calls, {repeated} of them repeated");
        findings.Tell($"{left} updates left in aborted rounds, and {deaths.Count} processes died");
        findings.Require(unexplained == 0, $"{unexplained} repeated for another reason");
    }

    private static async Task UntilAsync(
        Func<bool> holds,
        string what,
        ChaosProcess analyst,
        TimeSpan patience,
        CancellationToken cancellation
    )
    {
        for (var waited = Stopwatch.StartNew(); !holds(); await Task.Delay(100, cancellation))
        {
            if (waited.Elapsed > patience || (analyst.Completion.IsCompleted && !holds()))
            {
                throw new ChaosException($"{what}: not after {waited.Elapsed.TotalSeconds:0} s. {analyst.Errors}");
            }
        }
    }
}
