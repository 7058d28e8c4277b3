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
        Assert.Empty((await RunAsync(service, unrelated, Three)).Warnings);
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
    public async Task ExactFit_IsRefusedByTheService_AndWithContinueByTheOwners()
    {
        await using var service = await Service.StartAsync(Folder);
        using var log = new LogBook(LogLevel.Warning);
        using var nodes = await StartAsync(service, log, name => Party.FromTable(name, TableOf(name)));
        const string Schema = """{"target": "y", "fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "number"}]}""";
        var fit = new JobOptions
        {
            Rounds = 1,
            ["schema"] = Folder.Write("schema.json", Schema),
            ["model"] = "linear",
            ["solver"] = "lbfgs",
            ["election-window"] = TimeSpan.Zero,
        };

        await RunAsync(service, fit, Four);
        fit["seed"] = 2;
        await FailureAsync(RunAsync(service, fit, Three), "those of job 1 only by dan");
        fit["on-party-lost"] = "continue";
        await FailureAsync(RunAsync(service, fit, Three), "training reveals the totals of");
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
        (fit.Start, fit["start"], fit["model"], fit["evaluate"]) = (null, Folder["start"], "external", false);

        await RunAsync(service, fit, Four);
        await FailureAsync(RunAsync(service, fit, Three), "only by dan");
        fit["on-party-lost"] = "continue";
        await RunAsync(service, fit, Three);
        fit["on-party-lost"] = "wait";

        Assert.Contains((await RunAsync(service, fit, Three)).Diagnostics, found => found.Is(TrainingCodes.JobsExposeSite));
        Assert.DoesNotContain("Closing", File.ReadAllText(Folder["server", "jobs", "0002", "events.jsonl"]), StringComparison.Ordinal);
        await nodes.StopAsync();
    }

    private static async Task<FederationResult> RunAsync(Service service, JobOptions job, string sites)
    {
        job.Parties = sites.Split(',').Length;
        job["sites"] = sites;
        int number = await service.Client.SubmitAsync(job);
        await service.Client.FollowAsync(number, null, InTime);
        return await service.Client.DownloadAsync(number);
    }

    private string TableOf(string site)
    {
        var rows = Enumerable.Range(0, 60).Select(row => $"{row * 7 % 31}.5,{(row * 3 % 41) + site[0]}.5");
        return Folder.Write($"{site}.csv", $"x,y\n{string.Join('\n', rows)}\n");
    }

    private async Task<IHost> StartAsync(Service service, LogBook log, Func<string, Party> partyOf)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        log.Configure(builder.Logging);
        foreach (string name in Four.Split(','))
        {
            builder
                .Services.AddDemoFlNode(name, _ => partyOf(name))
                .Configure(node => (node.Server, node.KeysFolder) = (service.Address, Folder[name]));
        }

        var nodes = builder.Build();
        await nodes.StartAsync(InTime);
        return nodes;
    }
}
