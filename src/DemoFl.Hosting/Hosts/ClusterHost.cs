using System.Text.Json.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Relay.Cluster;

namespace DemoFl.Hosting;

/// <summary><c>demofl server --cluster</c>: runs one server of a cluster until the run ends or the server is stopped.</summary>
internal static class ClusterHost
{
    /// <param name="ready">Settings for serving nodes.</param>
    /// <param name="cluster">This server's cluster settings.</param>
    /// <param name="values">The job's settings.</param>
    public static async Task<int> RunAsync(ReadyServer ready, ClusterSettings cluster, JobValues values)
    {
        var (settings, events) = (ready.Settings, ready.Events);
        RunHost.RequireSameJob(settings with { Resume = RunPlace.HoldsRun(settings.Folder) }, values);
        Require(cluster);
        var observer = ObserverOf(ready, cluster);
        using var stop = new StopSignal(ready.ExitWithInput);
        var job = StoredJob.Make(settings.Folder, values, JobFactory.Make);
        Datasets.ReturnMemory();
        await using var server = await ClusterServer.StartAsync(cluster, job, observer, ConsoleLog.At(ready.Level));
        JobRecord.Write(settings.Folder, values);
        Announce(server, cluster, events);
        TrustWarning.Write(settings.Trust);
        await using var hurrying = stop.Hurry.Register(() => _ = server.StopAsync());
        var interrupted = Task.Delay(Timeout.InfiniteTimeSpan, stop.Token);
        if (await Task.WhenAny(server.Completion, interrupted) == interrupted)
        {
            await server.StopAsync(RunHost.RoundPatience);
            return RunHost.Conclude(
                (false, "This server has left the run to the others"),
                events,
                interrupted: true,
                trains: true,
                TreeModels.Write(server.NewestCheckpoint),
                server.Best
            );
        }

        return RunHost.Conclude(
            await server.Completion,
            events,
            server.IsStopped,
            trains: true,
            TreeModels.Write(server.NewestCheckpoint),
            server.Best
        );
    }

    /// <summary>Runs one server of a cluster that accepts jobs, until it is stopped.</summary>
    /// <param name="ready">Settings for serving nodes.</param>
    /// <param name="cluster">This server's cluster settings.</param>
    public static async Task<int> ServeAsync(ReadyServer ready, ClusterSettings cluster)
    {
        Require(cluster);
        using var stop = new StopSignal(ready.ExitWithInput);
        await using var server = await ClusterServer.ServeAsync(
            cluster,
            new JobDesk(),
            ObserverOf(ready, cluster),
            ConsoleLog.At(ready.Level)
        );
        Announce(server, cluster, ready.Events);
        if (ready.Events is null)
        {
            Console.WriteLine($"The admin token is in {ready.TokenFile}.");
        }

        TrustWarning.Write(ready.Settings.Trust);
        await using var hurrying = stop.Hurry.Register(() => _ = server.StopAsync());
        var interrupted = Task.Delay(Timeout.InfiniteTimeSpan, stop.Token);
        if (await Task.WhenAny(server.Completion, interrupted) != interrupted)
        {
            await server.Completion;
        }

        await server.StopAsync(RunHost.RoundPatience);
        return ExitCode.Success;
    }

    private static void Require(ClusterSettings cluster)
    {
        if (cluster.Errors() is { Count: > 0 } errors)
        {
            throw new CliException(string.Join(Environment.NewLine, errors));
        }
    }

    private static IClusterObserver ObserverOf(ReadyServer ready, ClusterSettings cluster) =>
        ready.Events is { } events
            ? new ClusterEventLines(events)
            : new ClusterLines(
                Console.Out,
                ready.Settings.Trust is RosterTrust trust ? NodeNames.Of(trust.Roster) : NodeNames.None,
                cluster.Servers.Members.Length - 1
            );

    private static void Announce(ClusterServer server, ClusterSettings cluster, EventLines? events)
    {
        if (events is not null)
        {
            events.Write(
                "listening",
                new JsonObject
                {
                    ["address"] = server.Address.ToString(),
                    ["pages"] = server.Pages?.ToString(),
                    ["cluster"] = server.ClusterAddress.ToString(),
                    ["name"] = cluster.Self!.Name,
                }
            );
            return;
        }

        Console.WriteLine(
            $"{cluster.Self!.Name}, one of {cluster.Servers.Members.Length} servers, listens on {server.Address}{(server.Pages is { } pages ? $", pages on {pages}" : "")}."
        );
    }
}
