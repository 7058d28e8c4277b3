using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

// Starting a server for one run, or for a job queue.
internal sealed partial class ClusterServer
{
    /// <summary>Listens for nodes and the other servers, and resumes from the state in the folder.</summary>
    /// <exception cref="ArgumentException">The settings are wrong; one line each.</exception>
    /// <exception cref="IOException">The folder or a port is not usable; the message says which and what to do.</exception>
    /// <exception cref="InvalidDataException">The folder's run is corrupt, is a different run, or belongs to another job.</exception>
    public static Task<ClusterServer> StartAsync(
        ClusterSettings settings,
        Job job,
        IClusterObserver observer,
        Action<ILoggingBuilder> logging,
        TimeProvider? clock = null
    )
    {
        Require(settings);
        var time = clock ?? TimeProvider.System;
        return StartAsync(settings, new OneRun(settings.Server, job, observer, time), observer, logging, time);
    }

    /// <summary>Starts a cluster server that accepts jobs from operators and runs until stopped.</summary>
    /// <exception cref="ArgumentException">The settings are wrong; one line each.</exception>
    /// <exception cref="IOException">The folder or a port is not usable; the message says which and what to do.</exception>
    /// <exception cref="InvalidDataException">The folder's jobs are corrupt or differ from the other servers' jobs.</exception>
    public static Task<ClusterServer> ServeAsync(
        ClusterSettings settings,
        IJobDesk desk,
        IClusterObserver observer,
        Action<ILoggingBuilder> logging,
        TimeProvider? clock = null
    )
    {
        Require(settings);
        if (settings.Server.AdminToken is null)
        {
            throw new ArgumentException("A server that takes jobs needs an admin token.", nameof(settings)).DueToInput();
        }

        var time = clock ?? TimeProvider.System;
        var jobs = new ClusterJobQueue(settings, desk, time);
        return StartAsync(
            settings,
            jobs,
            observer,
            logging,
            time,
            services => services.AddSingleton(provider => JobsService.Create(jobs.Store, desk, provider)),
            web => web.MapGrpcService<JobsService>()
        );
    }

    private static void Require(ClusterSettings settings)
    {
        if (settings.Errors() is { Count: > 0 } errors)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, errors), nameof(settings)).DueToInput();
        }
    }

    private static async Task<ClusterServer> StartAsync(
        ClusterSettings settings,
        IClusterWork work,
        IClusterObserver observer,
        Action<ILoggingBuilder> logging,
        TimeProvider clock,
        Action<IServiceCollection>? services = null,
        Action<WebApplication>? map = null
    )
    {
        PrivateFolder.Create(settings.Server.Folder);
        var members = new ClusterMembers(settings.Servers);
        var serving = settings.Server with { Colleagues = members.Keys };
        var listener = await Listener.StartAsync(serving, Path.Combine(serving.Folder, RunFiles.Audit), logging, clock, services, map);
        ClusterServer? server = null;
        try
        {
            server = new ClusterServer(
                settings with
                {
                    Server = serving,
                },
                members,
                work,
                observer,
                listener,
                LoggerFactory.Create(logging),
                clock
            );
            server.Restore();
            await server.JoinClusterAsync(logging);
            return server;
        }
        catch
        {
            await (server?.DisposeAsync() ?? listener.DisposeAsync());
            throw;
        }
    }
}
