using System.Collections.Concurrent;
using DemoFl.Diagnostics;
using DemoFl.Learning;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Sdk.Tests;

/// <summary>A service with four nodes that stay runs a job with all of them, and then one without dan.</summary>
public sealed class SecondJobTests : FolderTests
{
    private const string Three = "ada,bob,cyd",
        Four = Three + ",dan";

    [Fact]
    public async Task Averaging_FromTheSameStart_WarnsTheAnalystAndTheAbsentOwner()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        using var nodes = await StartAsync(service, log, name => new Party(name, (weights, plan) => Step(weights, plan, 2)));
        var unrelated = JobOf(1);
        unrelated.Start = new() { ["w"] = [5, 5] };

        await RunAsync(service, JobOf(1), Four);
        Assert.Contains("a node reports", Assert.Single((await RunAsync(service, unrelated, Three)).Warnings), StringComparison.Ordinal);
        await log.Lines.WhenAsync<LogLine>(line => line.Text.Contains("ada: the sites of run", StringComparison.Ordinal));

        // Without the report, as after a crash, the journal has the first job's sites.
        File.Delete(Folder["server", "jobs", "0001", "report.json"]);
        var second = await RunAsync(service, JobOf(1), Three);

        Assert.Equal("dan", Assert.Single(second.Diagnostics, found => found.Is(TrainingCodes.JobsExposeSite)).Subject);
        var told = await log.Lines.WhenAsync<LogLine>(line => line.Text.Contains("with and without", StringComparison.Ordinal));
        Assert.Contains("dan: ", told.Text, StringComparison.Ordinal);

        var newcomer = Federation.JoinAsync(new Party("eve", (weights, plan) => Step(weights, plan, 2)), service.Joining, null, InTime);
        await RunAsync(service, unrelated, Three + ",eve");
        Assert.Contains((await newcomer).Diagnostics, found => found.Is(TrainingCodes.ExposedByJobs));
        await nodes.StopAsync();
    }

    [Fact]
    public async Task NewSite_FailsInItsFirstJob_TheAnalystIsStillWarned()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        using var nodes = await StartAsync(service, log, name => new Party(name, (weights, plan) => Train(name, weights, plan)));
        await RunAsync(service, JobOf(1), Three);

        var second = await RunAsync(service, JobOf(1), Four);

        // The nodes now know this set, and will not warn of it again.
        Assert.Equal("dan", Assert.Single(second.Diagnostics, found => found.Is(TrainingCodes.JobsExposeSite)).Subject);
        await nodes.StopAsync();

        static RoundSummary Train(string name, ModelWeights weights, RoundPlan plan) =>
            name == "dan" ? throw new InvalidOperationException("no disk") : Step(weights, plan, 2);
    }

    [Theory]
    [InlineData("all", "those of job 1 only by dan", "a site (key")]
    [InlineData("author", "together with a private job, the result can reveal a site's own part. Ask", "the sites that are in only one")]
    public async Task ExactFit_IsRefusedByTheService_AndWithContinueByTheOwners(string readers, string byService, string byOwners)
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Information);
        using var nodes = await StartAsync(service, log, name => Party.FromTable(name, TableOf(name)));
        var fit = TableJob("lbfgs");
        fit["readers"] = readers;

        await RunAsync(service, fit, Four);
        bool areOwnersTold = log.Lines.All.Any(line =>
            line.Text.Contains("The job is private: its readers (admin)", StringComparison.Ordinal)
        );
        Assert.Equal(readers == "author", areOwnersTold);
        fit["readers"] = "all";
        fit["seed"] = 2;
        await FailureAsync(RunAsync(service, fit, Three), byService);
        fit["on-party-lost"] = "continue";
        await FailureAsync(RunAsync(service, fit, Three), $"training reveals the totals of {byOwners}");
        fit["on-party-lost"] = "wait";
        Assert.Empty((await RunAsync(service, fit, Four)).Warnings);
        await nodes.StopAsync();
    }

    [Fact]
    public async Task Solver_OnceTheChangeIsAccepted_MayWaitAgain()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        using var nodes = await StartAsync(service, log, name => new Party(name, (weights, plan) => Step(weights, plan, 2)));
        var metadata = new Dictionary<string, string> { ["buffers"] = """["w"]""" };
        Safetensors.Write(Folder["start"], new ParameterLayout([new TensorShape("w", [2])]), new float[2], metadata);
        var fit = JobOf(1);
        fit.Start = null;
        fit["start"] = Folder["start"];
        fit["model"] = "external";
        fit["evaluate"] = false;

        await RunAsync(service, fit, Four);
        await FailureAsync(RunAsync(service, fit, Three), "only by dan");
        fit["on-party-lost"] = "continue";
        Assert.Equal(
            "dan",
            Assert.Single((await RunAsync(service, fit, Three)).Diagnostics, d => d.Is(TrainingCodes.JobsExposeSite)).Subject
        );
        fit["on-party-lost"] = "wait";

        Assert.DoesNotContain((await RunAsync(service, fit, Three)).Diagnostics, found => found.Is(TrainingCodes.JobsExposeSite));
        Assert.DoesNotContain("Closing", File.ReadAllText(Folder["server", "jobs", "0002", "events.jsonl"]), StringComparison.Ordinal);
        await nodes.StopAsync();
    }

    [Fact]
    public async Task FixedParties_ASiteIsAdmitted_AsksTheOtherOwnersOnce()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        string policy = Folder.Write("policy.yaml", "fixed-parties: true");
        using var nodes = await StartAsync(service, log, name => new Party(name, (weights, plan) => Step(weights, plan, 2)), policy);
        var job = JobOf(1);
        job["on-party-lost"] = "wait";
        await RunAsync(service, job, Three);

        await FailureAsync(RunAsync(service, job, Four), "ada, bob, cyd refused: with an earlier job, training reveals the totals of");
        Assert.DoesNotContain("Closing", File.ReadAllText(Folder["server", "jobs", "0002", "events.jsonl"]), StringComparison.Ordinal);
        string[] requests = Requests();
        Array.ForEach(requests, Approve);
        await RunAsync(service, job, Four);

        Assert.Empty((await RunAsync(service, job, Four)).Warnings);
        Assert.Empty((await RunAsync(service, job, Three)).Warnings);
        Assert.Equal(3, requests.Length);
        Assert.Equal(requests, Requests());
        Assert.DoesNotContain(log.Lines.All, line => line.Text.Contains("of run", StringComparison.Ordinal));
        await nodes.StopAsync();
    }

    [Fact]
    public async Task Strict_OneOwnerHasNotApprovedANewSite_TheOthersAreNotAskedAgain()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        using var nodes = await StartAsync(service, log, name => Party.FromTable(name, TableOf(name)));
        var job = TableJob("sgd");
        job["on-party-lost"] = "wait";
        await RunAsync(service, job, Three);
        await FailureAsync(RunAsync(service, job, Four), "ada, bob, cyd refused");
        string[] requests = Requests();
        Array.ForEach(requests[1..], Approve);

        await FailureAsync(RunAsync(service, job, Four), "refused: with an earlier job");

        Assert.Equal(requests, Requests());
        await nodes.StopAsync();
    }

    [Fact]
    public async Task DeletedJob_IsStillCompared_ButRepeatsWithSamplesAndDropoutsAreNot()
    {
        await using var service = await Service.StartAsync(Folder, keptJobs: 1);
        using var log = new LogBook(LogLevel.Warning);
        bool danFails = false;
        using var nodes = await StartAsync(service, log, name => new Party(name, (weights, plan) => Train(name, weights, plan)));
        var other = JobOf(1);
        other.Start = new() { ["w"] = [5, 5] };
        other["fraction"] = 0.75;
        await RunAsync(service, JobOf(1), Four);

        var sampled = await RunAsync(service, other, Four);
        danFails = true;
        other.Start = new() { ["w"] = [6, 6] };
        other["fraction"] = 1;
        var withDropout = await RunAsync(service, other, Four);

        Assert.DoesNotContain(sampled.Diagnostics.Concat(withDropout.Diagnostics), found => found.Is(TrainingCodes.JobsExposeSite));
        Assert.DoesNotContain(log.Lines.All, line => line.Text.Contains("the sites of run", StringComparison.Ordinal));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var inTime = InTime; Directory.Exists(Folder["server", "jobs", "0001"]); )
        {
            await timer.WaitForNextTickAsync(inTime);
        }

        var fewer = await RunAsync(service, JobOf(1), Three);
        Assert.Contains("those of job 1 only by dan", Assert.Single(fewer.Warnings), StringComparison.Ordinal);
        await nodes.StopAsync();

        RoundSummary Train(string name, ModelWeights weights, RoundPlan plan) =>
            danFails && name == "dan" ? throw new InvalidOperationException("no disk") : Step(weights, plan, 2);
    }

    [Fact]
    public async Task ContinuedModel_AfterATableWithoutIdentifiersHasChanged_IsNotEvaluatedThereAndTheAnalystLearnsNoName()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        using var nodes = await StartAsync(service, log, name => Party.FromTable(name, TableOf(name)));
        var before = await RunAsync(service, TableJob("sgd"), Three);
        await File.AppendAllTextAsync(Folder["bob.csv"], "1.5,99.5\n");
        var after = await RunAsync(service, TableJob("sgd"), Three);

        Assert.Empty(await SeenRowsAsync(after));
        Assert.DoesNotContain("bob", $"{Assert.Single(await SeenRowsAsync(before))}", StringComparison.Ordinal);
        await nodes.StopAsync();

        async Task<IEnumerable<Diagnostic>> SeenRowsAsync(FederationResult earlier)
        {
            var job = TableJob("sgd");
            job.Start = earlier.Model;
            return (await RunAsync(service, job, Three)).Diagnostics.Where(IsOfSeenRows);
        }
    }

    [Fact]
    public async Task ContinuedModel_InALocalRun_WarnsTheAnalystToo()
    {
        Party[] parties = [.. Three.Split(',').Select(name => Party.FromTable(name, TableOf(name)))];
        var job = TableJob("sgd");
        await Federation.RunAsync(parties, job, new LocalRunOptions { Folder = Folder["first"] }, null, InTime);
        await File.AppendAllTextAsync(Folder["bob.csv"], "1.5,99.5\n");
        job["start"] = Directory.GetFiles(Folder["first", "checkpoints"], "*.safetensors").Max();

        var second = await Federation.RunAsync(parties, job, null, null, InTime);

        Assert.Contains(second.Diagnostics, IsOfSeenRows);

        // Only two sites still evaluate, which are too few for a figure.
        Assert.Contains(second.Diagnostics, found => found.Is(TrainingCodes.EvaluationWithheld) && !IsOfSeenRows(found));
    }

    /// <summary>The slice ends during the calibration. A turn at that point would shift the round numbers, and so the seeds.</summary>
    [Theory]
    [InlineData(true, "its turn comes after the current round", "1/3 1/1 2/3 3/3")]
    [InlineData(false, "because cyd cannot take turns", "1/3 2/3 3/3 1/1")]
    public async Task ShortJob_WithATimeSlice_CutsInUnlessATrainerHasState_AndChangesNoResult(bool takesTurns, string told, string order)
    {
        await using var service = await Service.StartAsync(Folder, slice: TimeSpan.FromMilliseconds(1));
        using var log = new LogBook(LogLevel.Warning);
        using var isTold = new ManualResetEventSlim();
        var rounds = new ConcurrentQueue<string>();
        var seeds = new ConcurrentQueue<string>();
        using var nodes = await StartAsync(service, log, name => new Party(name, Train) { TakesTurns = takesTurns || name != "cyd" });
        var longJob = JobOf(3);
        longJob["sites"] = Three;
        await service.Client.SubmitAsync(longJob);
        var shortJob = JobOf(1);
        shortJob["sites"] = Three;

        await service.Client.FollowAsync(await service.Client.SubmitAsync(shortJob), new Watcher(Hear), InTime);
        await service.Client.FollowAsync(1, null, InTime);

        Assert.Equal(order, string.Join(' ', rounds.Distinct()));
        string[] interrupted = [.. seeds.Distinct().Order(StringComparer.Ordinal)];
        float undisturbed = (await RunAsync(service, longJob, Three)).Model!["w"][0];
        Assert.Equal(interrupted, seeds.Distinct().Order(StringComparer.Ordinal));

        // A service's nodes add a secret dither, which moves a weight by up to one float32 step in each round of each job.
        float step = float.BitIncrement(undisturbed) - undisturbed;
        Assert.Equal(undisturbed, (await service.Client.DownloadAsync(1)).Model!["w"][0], 2 * 3 * step);
        await nodes.StopAsync();

        void Hear(FederationProgress progress)
        {
            if ($"{progress}".Contains(told, StringComparison.Ordinal))
            {
                isTold.Set();
            }
        }

        RoundSummary Train(ModelWeights weights, RoundPlan plan)
        {
            isTold.Wait(InTime);
            rounds.Enqueue($"{plan.Round}/{plan.Rounds}");
            seeds.Enqueue($"{plan.Round}/{plan.Rounds} {plan.Seed}");
            return Step(weights, plan, 50 + (int)((ulong)plan.Seed % 50));
        }
    }

    private static async Task<FederationResult> RunAsync(Service service, JobOptions job, string sites)
    {
        job.Parties = sites.Split(',').Length;
        job["sites"] = sites;
        int number = await service.Client.SubmitAsync(job);
        await service.Client.FollowAsync(number, null, InTime);
        return await service.Client.DownloadAsync(number);
    }

    private static bool IsOfSeenRows(Diagnostic found) => found.Is(TrainingCodes.EvaluationWithheld) && found.Subject == "seen rows";

    private static void Approve(string request) =>
        File.WriteAllText(request, File.ReadAllText(request).Replace("Pending", "Approved", StringComparison.Ordinal));

    private string[] Requests()
    {
        string[] folders = Directory.GetDirectories(Folder.Path, "*.requests", SearchOption.AllDirectories);
        return [.. folders.SelectMany(folder => Directory.GetFiles(folder, "*.json")).Order(StringComparer.Ordinal)];
    }

    private JobOptions TableJob(string solver)
    {
        const string Schema = """{"target": "y", "fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "number"}]}""";
        return new JobOptions
        {
            Rounds = 1,
            ["schema"] = Folder.Write("schema.json", Schema),
            ["model"] = "linear",
            ["solver"] = solver,
            ["election-window"] = TimeSpan.Zero,
            ["heartbeat"] = Timeouts.Heartbeat,
        };
    }

    private string TableOf(string site)
    {
        var rows = Enumerable.Range(0, 60).Select(row => $"{row * 7 % 31}.5,{(row * 3 % 41) + site[0]}.5");
        return Folder.Write($"{site}.csv", $"x,y\n{string.Join('\n', rows)}\n");
    }

    private async Task<IHost> StartAsync(Service service, LogBook log, Func<string, Party> partyOf, string? policy = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        log.Configure(builder.Logging);
        foreach (string name in Four.Split(','))
        {
            builder
                .Services.AddDemoFlNode(name, _ => partyOf(name))
                .Configure(node =>
                {
                    node.Server = service.Address;
                    node.KeysFolder = Folder[name];
                    node.TrainUnasked = true;
                    node.PolicyFile = policy;
                });
        }

        var nodes = builder.Build();
        await nodes.StartAsync(InTime);
        return nodes;
    }
}
