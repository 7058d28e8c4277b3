using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Relay.Cluster;
using DemoFl.Sites;

namespace DemoFl.Hosting;

/// <summary><c>demofl server --cluster</c>: runs one server of a cluster until the run ends or the server is stopped.</summary>
internal static class ClusterHost
{
    /// <param name="ready">Settings for serving nodes.</param>
    /// <param name="cluster">This server's cluster settings.</param>
    /// <param name="values">The job's settings; null for a service.</param>
    public static Task<int> RunAsync(ReadyServer ready, ClusterSettings cluster, JobValues? values) => HostLoop.RunAsync(ready, async _ =>
        {
            var server = await StartAsync(ready, cluster, values);
            string name = cluster.Self!.Name;
            int count = server.Voters;
            return new HostedServer(server, server.Address, server.Pages)
            {
                Listening = new RunLine.Listening(server.Address.ToString(), server.Pages?.ToString())
                {
                    Cluster = server.ClusterAddress.ToString(),
                    Name = name,
                },
                Greeting = addresses => $"{name}, one of {count} servers, listens on {addresses}.{(values is null ? ready.TokenLine : "")}",
                RunAsync = stop => UntilEndAsync(server, values?.Task, stop),
            };
        });

    private static async Task<ClusterServer> StartAsync(ReadyServer ready, ClusterSettings cluster, JobValues? values)
    {
        Require(cluster);
        IClusterObserver observer = ready.Events is { } events
            ? new ClusterEventLines(events)
            : new ClusterLines(CommandContext.Current.Output, ready.Names, cluster.Servers.Members.Length - 1);
        if (values is null)
        {
            return await ClusterServer.ServeAsync(
                cluster,
                new JobDesk(),
                observer,
                ConsoleLog.At(ready.Level),
                CommandContext.Current.Clock
            );
        }

        string folder = ready.Settings.Folder;
        RunHost.RequireSameJob(ready.Settings with { Resume = RunPlace.HoldsRun(folder) }, values);
        bool isNew = !StoredJob.HasRun(folder);
        var job = StoredJob.Make(folder, values, JobFactory.MakeForSites);
        ManagedHeap.Compact();
        var server = await ClusterServer.StartAsync(cluster, job, observer, ConsoleLog.At(ready.Level), CommandContext.Current.Clock);
        if (isNew)
        {
            JobRecord.Write(folder, values);
        }

        return server;
    }

    private static async Task<RunEnd?> UntilEndAsync(ClusterServer server, JobTask? task, StopSignal stop)
    {
        await using var hurrying = stop.Hurry.Register(() => _ = server.StopAsync());
        bool leaves = await Task.WhenAny(server.Completion, Task.Delay(Timeout.InfiniteTimeSpan, stop.Token)) != server.Completion;
        var (succeeded, reason) = leaves ? (false, "This server has left the run to the others") : await server.Completion;
        if (leaves || task is null)
        {
            await server.StopAsync(HostLoop.RoundPatience);
        }

        return task is null || server.IsRemoved
            ? null
            : new RunEnd(task, succeeded, reason, server.NewestCheckpoint)
            {
                IsReplicated = true,
                IsInterrupted = leaves || server.IsStopped,
                Best = server.Best,
            };
    }

    private static void Require(ClusterSettings cluster)
    {
        if (cluster.Errors() is { Count: > 0 } errors)
        {
            throw new CliException(string.Join(Environment.NewLine, errors));
        }
    }
}
