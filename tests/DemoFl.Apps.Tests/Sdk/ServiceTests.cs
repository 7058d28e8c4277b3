using DemoFl.Identity;
using DemoFl.Relay.Hosting;
using DemoFl.Sdk.Tests.Examples;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static DemoFl.Sdk.Tests.Sample;

namespace DemoFl.Sdk.Tests;

[Collection(nameof(AloneCollection))]
[Slow]
public sealed class ServiceTests : FolderTests
{
    [Fact]
    public async Task HostedNodes_AfterAStoppedJob_TrainTheNext()
    {
        await using var service = await Service.StartAsync(Folder);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        using var log = new LogBook(LogLevel.Information);
        log.Configure(builder.Logging);
        builder.Configuration["Server"] = service.Address;
        builder.Configuration["KeysFolder"] = Folder["keys"];
        builder.Configuration["TrainUnasked"] = "true";
        Array.ForEach(Parties(), party => builder.Services.AddDemoFlNode(party.Name, _ => party).Bind(builder.Configuration));
        using var nodes = builder.Build();
        await nodes.StartAsync(InTime);

        var events = new EventLog<FederationProgress>();
        int endless = await service.Client.SubmitAsync(JobOf(1_000_000));
        var following = service.Client.FollowAsync(endless, new Watcher(events.Add), InTime);
        await events.WhenAsync<FederationProgress>(happened => happened.Round == 1);
        Assert.Equal((HealthStatus.Healthy, 3), await HealthAsync(nodes));
        Assert.Equal((HealthStatus.Healthy, 1), await HealthAsync(service.Host));
        await service.Client.StopAsync(endless);
        await FailureAsync(following, "did not succeed");
        int next = await service.Client.SubmitAsync(JobOf(2));
        await service.Client.FollowAsync(next, null, InTime);
        await nodes.StopAsync();

        Assert.False((await service.Client.DownloadAsync(endless)).Succeeded);
        Assert.Equal(Mean * 0.75, (await service.Client.DownloadAsync(next, Folder["job"])).Model!["w"][0], 1e-6);
        await FailureAsync(service.Client.DownloadAsync(next, Folder["job"]), "the argument folder");
        Assert.Equal((HealthStatus.Unhealthy, 3), await HealthAsync(nodes));
        Assert.Contains(log.Lines.All, line =>
            line.Level == LogLevel.Information && line.Text.Contains("No JoinOptions.RosterFile", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Calls_NoServer_FailOrAreCancelled()
    {
        using var closed = new ReservedPorts(1);
        var options = new JoinOptions { Server = $"http://127.0.0.1:{closed[0]}", KeysFolder = Folder["keys"] };
        using var stop = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            Federation.JoinAsync(Parties()[0], options, new Watcher(_ => stop.Cancel()), stop.Token)
        );

        options.ConnectTimeout = TimeSpan.Zero;
        var client = new FederationClient(new() { Server = options.Server, Token = "token" });
        Assert.True((await FailureAsync(Federation.JoinAsync(Parties()[0], options, null, InTime), "does not answer")).IsTransient);
        Assert.True((await FailureAsync(client.SubmitAsync(JobOf(1)), "does not answer")).IsTransient);
        options.Server = null;
        await FailureAsync(Federation.JoinAsync(Parties()[0], options, null, InTime), "JoinOptions.Server");
    }

    [Fact]
    public async Task HostedServer_PortInUse_FailsTheStart()
    {
        using var taken = new TakenPort();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder
            .Services.AddDemoFlServer()
            .Configure(server =>
            {
                server.Folder = Folder["server"];
                server.Port = taken.Number;
            });
        using var host = builder.Build();
        await FailureAsync(host.StartAsync(InTime), "FederationServerOptions.Port");
    }

    [Fact]
    public async Task HostedServer_FolderInUse_FailsTheStart()
    {
        await using var first = await Service.StartAsync(Folder);

        await FailureAsync(Service.StartAsync(Folder), "in use by another server");
    }

    [UnixFact]
    public async Task HostedServer_FailsAfterItsStart_SetsTheExitCode()
    {
        // A link can be replaced by a file in one step. A folder cannot, and the server would create it again in between.
        Directory.CreateDirectory(Folder["server"]);
        Directory.CreateSymbolicLink(Folder["server", "jobs"], Directory.CreateDirectory(Folder["disk"]).FullName);
        var service = await Service.StartAsync(Folder);
        using var host = service.Host;
        var role = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().Single();
        int job = await service.Client.SubmitAsync(JobOf(2));
        try
        {
            // The server cannot store the job's next state.
            File.Move(Folder.Write("obstacle", ""), Folder["server", "jobs"], overwrite: true);
            await Task.WhenAny(service.Client.StopAsync(job), role.ExecuteTask!);
            await Assert.ThrowsAsync<FederationException>(() => role.ExecuteTask!.WaitAsync(InTime));

            Assert.Equal(1, Environment.ExitCode);
            await Assert.ThrowsAsync<FederationException>(() => host.StopAsync());
        }
        finally
        {
            Environment.ExitCode = 0;
        }
    }

    [Fact]
    public Task Join_EmptyPath_NamesTheOption() =>
        FailureAsync(Federation.JoinAsync(Parties()[0], new() { PolicyFile = "" }, null, InTime), "option PolicyFile is empty");

    [Fact]
    public async Task Join_KitWithoutItsPolicy_Warns()
    {
        using var closed = new ReservedPorts(1);
        using var key = IdentityKey.Create();
        Roster.Empty.With(new RosterEntry("server", key.PublicKey, IsServer: true)).Save(Folder["roster.txt"]);
        Folder.Write("policy.yaml", "level: strict");
        var options = new JoinOptions
        {
            Server = $"http://127.0.0.1:{closed[0]}",
            KeysFolder = Folder["keys"],
            RosterFile = Folder["roster.txt"],
            ConnectTimeout = TimeSpan.Zero,
        };
        var events = new List<FederationProgress>();

        await FailureAsync(Federation.JoinAsync(Parties()[0], options, new Watcher(events.Add), InTime), "does not answer");

        Assert.Contains("Set JoinOptions.PolicyFile", Assert.Single(events).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void NodeOptions_CopyWithAnotherKey_CanLeadToo()
    {
        using var first = IdentityKey.Create();
        using var second = IdentityKey.Create();
        var options = new Node.NodeOptions
        {
            Server = null!,
            Name = "ada",
            Key = first,
            Trust = new FirstUseTrust(),
            Trainer = null!,
        };

        Assert.Equal(options.Incarnation, (options with { Token = "other" }).Incarnation);
        Assert.NotEqual(options.Incarnation, (options with { Key = second }).Incarnation);
    }

    [Fact]
    public async Task WebHost_Lifetime_TakesNoSignals()
    {
        await using var web = BareHost.CreateBuilder().Build();
        Assert.IsNotType<Microsoft.Extensions.Hosting.Internal.ConsoleLifetime>(web.Services.GetRequiredService<IHostLifetime>());
    }

    [PythonFact("numpy", "grpc")]
    public async Task Join_WithTwoPythonParties_TrainsOneModel()
    {
        await using var service = await Service.StartAsync(Folder);
        await service.Client.SubmitAsync(JobOf(2));
        var joined = Federation.JoinAsync(new Party("ada", (w, plan) => Step(w, plan, 1)), service.Joining, null, InTime);
        await service.PythonAsync("parties.py");
        Assert.Equal(Mean * 0.75, (await joined).Model!["w"][0], 1e-6);
    }

    [Fact]
    public async Task Guide_HostJoinAndSubmit_WorkTogether()
    {
        string before = Environment.CurrentDirectory;
        Environment.CurrentDirectory = Folder.Path;
        try
        {
            int port = ReservedPorts.ForRestarts();
            string url = $"http://127.0.0.1:{port}";
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(InTime);
            using var host = await Guide.HostAsync(
                [$"Server:Port={port}", $"Node:Server={url}", "Node:TrainUnasked=true", "Logging:LogLevel:Default=None"],
                Parties()[0]
            );
            var joined = Task.WhenAll(Parties()[1..].Select(party => Guide.JoinAsync(party, url, stop.Token)));
            var result = await Guide.SubmitAsync(url, JobOf(1).Start!, stop.Token);
            Assert.All([result, .. await joined], each => Assert.Equal(Mean * (1 - Math.Pow(0.95, 5)), each.Model!["w"][0], 1e-6));
            await host.StopAsync();
        }
        finally
        {
            Environment.CurrentDirectory = before;
        }
    }

    private static async Task<(HealthStatus, int)> HealthAsync(IHost host)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return (report.Status, report.Entries.Count);
    }
}
