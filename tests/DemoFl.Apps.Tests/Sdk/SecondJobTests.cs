using System.Collections.Concurrent;
using DemoFl.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static DemoFl.Sdk.Tests.Sample;

namespace DemoFl.Sdk.Tests;

/// <summary>A service with four nodes that stay runs a job with all of them, and then one without dan.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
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
        Assert.DoesNotContain((await ApprovedAsync(service, unrelated, Three)).Diagnostics, d => d.Is(TrainingCodes.JobsExposeSite));

        // Without the report, as after a crash, the journal has the first job's sites.
        File.Delete(Folder["server", "jobs", "0001", "report.json"]);
        var second = await RunAsync(service, JobOf(1), Three);

        Assert.Equal("dan", Assert.Single(second.Diagnostics, found => found.Is(TrainingCodes.JobsExposeSite)).Subject);
        var told = await log.Lines.WhenAsync<LogLine>(line => line.Text.Contains("with and without", StringComparison.Ordinal));
        Assert.Contains("dan: ", told.Text, StringComparison.Ordinal);

        var newcomer = Federation.JoinAsync(new Party("eve", (weights, plan) => Step(weights, plan, 2)), service.Joining, null, InTime);
        await ApprovedAsync(service, unrelated, Three + ",eve");
        Assert.Contains((await newcomer).Diagnostics, found => found.Is(TrainingCodes.ExposedByJobs));
        await nodes.StopAsync();
    }

    [Theory]
    [InlineData("all", "those of job 1 only by dan", "a site (key")]
    [InlineData("author", "together with a private job, the result can reveal a site's own part", "the sites that are in only one")]
    public async Task ExactFit_WaitsForTheOwners_AndThenTheServiceWarns(string readers, string byService, string byOwners)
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
        var second = await ApprovedAsync(service, fit, Three);

        Assert.Contains($"training reveals the totals of {byOwners}", File.ReadAllText(Requests()[0]), StringComparison.Ordinal);
        Assert.Contains(second.Warnings, warning => warning.Contains(byService, StringComparison.Ordinal));
        Assert.Empty((await RunAsync(service, fit, Four)).Warnings);
        await nodes.StopAsync();
    }

    [Theory]
    [InlineData("fixed-parties: false")]
    [InlineData("fixed-parties: true")]
    public async Task ASiteIsAdmitted_WaitsForTheOtherOwnersOnce(string rule)
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        string policy = Folder.Write("policy.yaml", rule);
        using var nodes = await StartAsync(service, log, name => new Party(name, (weights, plan) => Step(weights, plan, 2)), policy);
        var job = JobOf(1);
        job["on-party-lost"] = "wait";
        await RunAsync(service, job, Three);

        int second = await SubmitAsync(service, job, Four);
        string[] requests = await PendingAsync(3);

        Assert.DoesNotContain("Closing", File.ReadAllText(Folder["server", "jobs", "0002", "events.jsonl"]), StringComparison.Ordinal);
        Array.ForEach(requests, Approve);
        await ResultAsync(service, second);
        Assert.Empty((await RunAsync(service, job, Four)).Warnings);
        Assert.Empty((await RunAsync(service, job, Three)).Warnings);
        Assert.Equal(requests, Requests());
        await nodes.StopAsync();
    }

    [Fact]
    public async Task Strict_OneOwnerDeniesANewSite_TheOthersAreNotAskedAgain()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        using var nodes = await StartAsync(service, log, name => Party.FromTable(name, TableOf(name)));
        var job = TableJob("sgd");
        job["on-party-lost"] = "wait";
        await RunAsync(service, job, Three);
        int second = await SubmitAsync(service, job, Four);
        string[] requests = await PendingAsync(3);
        Array.ForEach(requests[1..], Approve);
        Decide(requests[0], "Denied");

        // The site finds the denial while it waits, or in the round that the others' approvals have opened, and words it accordingly.
        await FailureAsync(ResultAsync(service, second), "owner has denied");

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
        other["on-party-lost"] = "continue";
        Assert.Empty(Requests());
        var withDropout = await ApprovedAsync(service, other, Four, owners: 4);

        Assert.DoesNotContain(sampled.Diagnostics.Concat(withDropout.Diagnostics), found => found.Is(TrainingCodes.JobsExposeSite));
        Assert.Equal(4, Requests().Length);
        Assert.All(Requests(), file => Assert.Contains("continues without a lost site", File.ReadAllText(file), StringComparison.Ordinal));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var inTime = InTime; Directory.Exists(Folder["server", "jobs", "0001"]); )
        {
            await timer.WaitForNextTickAsync(inTime);
        }

        var fewer = await ApprovedAsync(service, JobOf(1), Three);
        Assert.Contains(fewer.Warnings, warning => warning.Contains("those of job 1 only by dan", StringComparison.Ordinal));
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
        var after = await ApprovedAsync(service, TableJob("sgd"), Three, owners: 1);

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

    private static async Task<FederationResult> RunAsync(Service service, JobOptions job, string sites) =>
        await ResultAsync(service, await SubmitAsync(service, job, sites));

    private static Task<int> SubmitAsync(Service service, JobOptions job, string sites)
    {
        job.Parties = sites.Split(',').Length;
        job["sites"] = sites;
        return service.Client.SubmitAsync(job);
    }

    private static async Task<FederationResult> ResultAsync(Service service, int number)
    {
        await service.Client.FollowAsync(number, null, InTime);
        return await service.Client.DownloadAsync(number);
    }

    private static bool IsOfSeenRows(Diagnostic found) => found.Is(TrainingCodes.EvaluationWithheld) && found.Subject == "seen rows";

    private static void Approve(string request) => Decide(request, "Approved");

    private static void Decide(string request, string state)
    {
        File.WriteAllText($"{request}.next", File.ReadAllText(request).Replace("Pending", state, StringComparison.Ordinal));
        File.Move($"{request}.next", request, overwrite: true);
    }

    /// <summary>Runs a job that waits for this many owners, who approve.</summary>
    private async Task<FederationResult> ApprovedAsync(Service service, JobOptions job, string sites, int owners = 3)
    {
        int number = await SubmitAsync(service, job, sites);
        Array.ForEach(await PendingAsync(owners), Approve);
        return await ResultAsync(service, number);
    }

    private async Task<string[]> PendingAsync(int count)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var inTime = InTime; ; await timer.WaitForNextTickAsync(inTime))
        {
            string[] pending = Array.FindAll(Requests(), file => File.ReadAllText(file).Contains("Pending", StringComparison.Ordinal));
            if (pending.Length == count)
            {
                return pending;
            }
        }
    }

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
