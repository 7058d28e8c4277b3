using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static TorchSharp.torch;

namespace DemoFl.Sdk.Tests.Examples;

/// <summary>The examples of docs/guides/csharp.md.</summary>
internal static class Guide
{
    public static async Task<FederationResult> RunAsync()
    {
        Party Site(string name, float[] x, float[] y) => new(name, (weights, plan) =>
            {
                float[] errors = [.. x.Select((value, i) => weights["slope"][0] * value - y[i])];
                weights["slope"][0] -= (float)plan.LearningRate * errors.Zip(x, (e, value) => e * value).Average();
                return new RoundSummary(examples: x.Length, loss: errors.Average(e => e * e));
            });

        Party[] parties = [Site("north", [1, 2], [2, 4]), Site("east", [3], [6]), Site("south", [1, 3], [2, 6])];
        var job = new JobOptions
        {
            Start = new() { ["slope"] = [0] },
            Rounds = 3,
            LearningRate = 0.1,
        };
        var result = await Federation.RunAsync(parties, job);
        Console.WriteLine(result);
        return result;
    }

    public static async Task<FederationResult> TorchAsync()
    {
        var model = nn.Sequential(nn.Linear(2, 32), nn.BatchNorm1d(32), nn.ReLU(), nn.Linear(32, 2));
        var parties = randn(3, 800, 2)
            .unbind()
            .Select((x, i) => new TorchParty($"site-{i}", model, x, x.norm(1).gt(1.2).@long(), nn.CrossEntropyLoss().call));
        var result = await Federation.RunAsync(parties, new JobOptions { Rounds = 5, LearningRate = 0.1 });
        Console.WriteLine(result); // model now has the trained weights
        return result;
    }

    public static async Task<FederationResult> JoinAsync(Party party, string url, CancellationToken stop)
    {
        var options = new JoinOptions { Server = url, KeysFolder = "keys" };
        var result = await Federation.JoinAsync(party, options, cancellationToken: stop);
        return result;
    }

    public static async Task<FederationResult> SubmitAsync(string url, ModelWeights start, CancellationToken stop)
    {
        var client = new FederationClient(new() { Server = url, TokenFile = "runs/server/admin.token" });
        int job = await client.SubmitAsync(
            new JobOptions
            {
                Start = start,
                Parties = 3,
                Rounds = 5,
            },
            cancellationToken: stop
        );
        await client.FollowAsync(job, new Progress<FederationProgress>(Console.WriteLine), stop);
        var result = await client.DownloadAsync(job, cancellationToken: stop);
        return result;
    }

    public static async Task<SiteFunctions> RehearseAsync()
    {
        var functions = new SiteFunctions()
            .Summed("moments", (table, arguments) =>
            {
                double[] x = table.Numbers(arguments.Get<string>("column"));
                return new() { ["n"] = x.Length, ["sum"] = x.Sum() };
            })
            .Released("size", maxRows: 1, (table, _) => new() { ["rows"] = table.Rows });

        string[] names = ["north", "east", "south"];
        var parties = names.Select(name => functions.ToParty(name, $"{name}.csv"));
        await using var sites = await Sites.RehearseAsync(parties, new JobOptions { ["schema"] = "schema.json" });
        var total = await sites.SumAsync("moments", new() { ["column"] = "age" });
        var sizes = await sites.ReleaseAsync("size");
        await sites.CloseAsync();
        Console.WriteLine($"mean age {total.Get<double>("sum") / total.Get<long>("n")}");
        Console.WriteLine(string.Join(", ", sizes.Texts("site").Zip(sizes.Numbers("rows"))));
        return functions;
    }

    public static async Task<NamedValues> OpenAsync(FederationClient client, SiteFunctions functions)
    {
        var job = new JobOptions
        {
            ["schema"] = "schema.json",
            ["sites"] = "north,east,south",
            ["max-calls"] = 20,
        };
        await using var sites = await client.OpenAsync(job, new() { Functions = functions });
        var total = await sites.SumAsync("moments", new() { ["column"] = "age" });
        await sites.CloseAsync();
        return total;
    }

    public static async Task<IHost> HostAsync(string[] args, Party party)
    {
        static void Strict(BinderOptions binder) => binder.ErrorOnUnknownConfiguration = true;
        var builder = Host.CreateApplicationBuilder(args);
        builder.Services.AddDemoFlServer().BindConfiguration("Server", Strict);
        builder.Services.AddDemoFlNode(party.Name, services => party).BindConfiguration("Node", Strict);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
