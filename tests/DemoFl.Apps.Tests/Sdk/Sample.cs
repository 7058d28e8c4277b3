using Microsoft.Extensions.Hosting;
using static DemoFl.Sdk.Tests.Sample;

namespace DemoFl.Sdk.Tests;

internal static class Sample
{
    public static readonly string[] Names = ["ada", "bob", "cyd"];

    /// <summary>Party i has i examples of the value i, so the weighted mean is 14 / 6.</summary>
    public const double Mean = 14.0 / 6;

    public static CancellationToken InTime => new CancellationTokenSource(TimeSpan.FromMinutes(2)).Token;

    public static JobOptions JobOf(int rounds) =>
        new()
        {
            Start = new() { ["w"] = [0, 0] },
            Rounds = rounds,
            LearningRate = 0.5,
            Parties = 3,
            ["election-window"] = TimeSpan.Zero,
            ["heartbeat"] = Timeouts.Heartbeat,
        };

    public static Party[] Parties() =>
        [.. Names.Select((name, i) => new Party(name, (w, plan) => Step(w, plan, i + 1), (w, _) => new(1, w["w"][0])))];

    public static Party[] With(Func<ModelWeights, RoundPlan, RoundSummary> third) => [.. Parties()[..2], new Party("cyd", third)];

    public static RoundSummary Step(ModelWeights weights, RoundPlan plan, int value)
    {
        weights["w"][0] += (float)plan.LearningRate * (value - weights["w"][0]);
        return new RoundSummary(value, value) { Accuracy = 0.25 };
    }

    public static async Task<FederationException> FailureAsync(Task call, string part)
    {
        var failure = await Assert.ThrowsAsync<FederationException>(() => call);
        Assert.True(failure.Message.Contains(part, StringComparison.Ordinal), failure.ToString());
        Assert.DoesNotMatch("--[a-z]", failure.Message);
        return failure;
    }
}

internal sealed class Watcher(Action<FederationProgress> take) : IProgress<FederationProgress>
{
    public void Report(FederationProgress value) => take(value);
}

/// <summary>A hosted server on a free port.</summary>
internal sealed record Service(IHost Host, string Address, TemporaryFolder Folder) : IAsyncDisposable
{
    public FederationClient Client => new(new() { Server = Address, TokenFile = Folder["admin.token"] });

    public JoinOptions Joining => new() { Server = Address, KeysFolder = Folder["keys"] };

    public static async Task<Service> StartAsync(TemporaryFolder folder, TimeSpan? slice = null, int? keptJobs = null)
    {
        string address = "";
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder
            .Services.AddDemoFlServer()
            .Configure(server =>
            {
                server.Folder = folder["server"];
                server.AdminTokenFile = folder["admin.token"];
                server.Port = 0;
                server.TimeSlice = slice;
                server.KeepJobs = keptJobs;
                server.OnListening = url => address = url.ToString();
            });
        var host = builder.Build();
        await host.StartAsync(InTime);
        return new Service(host, address, folder);
    }

    public Task<string> PythonAsync(string script, params string[] arguments) =>
        Interpreter
            .RunAsync([
                Path.Combine(Repository.Root, "tests", "DemoFl.Apps.Tests", "Sdk", script),
                TestedProgram.Path,
                Address,
                Folder.Path,
                .. arguments,
            ])
            .SucceededAsync();

    public async ValueTask DisposeAsync()
    {
        await Host.StopAsync();
        Host.Dispose();
    }
}
