using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Processes;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl server</c>: relay, coordinator and journal of one run.</summary>
internal static class ServerCommand
{
    private static readonly Argument<FileInfo?> JobPath = SharedOptions.JobFile();
    private static readonly Option<string[]> Set = SharedOptions.Set();
    private static readonly Option<bool> Service = new("--service") { Description = "Run as a service: accept jobs from `demofl job` and run them in order, until stopped." };
    private static readonly Option<FileInfo?> Cluster = new(Flags.Cluster)
    {
        Description = "Join a high-availability cluster: a signed roster, or the peers file of all servers (see `demofl keys peers`). "
            + "--key identifies this server. A higher version of the file changes the servers without a restart.",
    };
    private static readonly Option<int?> ClusterPort = new(Flags.ClusterPort) { Description = "With --cluster: port for the other servers; 0 picks a free one. Default: the port in the peers file." };
    private static readonly Option<bool> BeginWithMajority = SharedOptions.BeginWithMajority();
    private static readonly Option<int?> KeepJobs = new("--keep-jobs")
    {
        Description = "With --service: keep this many finished jobs, and delete older ones with their results. Default: keep all.",
    };
    private static readonly Option<string?> TimeSlice = new("--time-slice")
    {
        Description = "With --service: a training job yields to the others after this time, such as 10m. Default: it runs to its end.",
        HelpName = "TIME",
    };
    private static readonly Option<bool> PrivateJobs = new("--private-jobs")
    {
        Description = "With --service: only its author and administrators see a new job, unless it sets the key `readers`.",
    };
    private static readonly Option<bool> Repeatable = SharedOptions.Repeatable();

    private static readonly Option<bool> WaitForAll = new(Flags.WaitForAll)
    {
        Description = "Wait for all parties on resume too. For use by a parent process that starts them.", Hidden = true,
    };
    private static readonly Option<bool> LocalRun = new(Flags.LocalRun)
    {
        Description = "Do not wait for a faulty party to recover. For use by a parent process that starts the parties.", Hidden = true,
    };
    private static readonly Option<string?> GivenKeys = new(Flags.GivenKeys)
    {
        Description = "The job keys that the user has set. For use by a parent process that passes every key.", Hidden = true,
    };
    private static readonly ServerOptions Server = new();

    public static Command Create()
    {
        var command = new Command("server", """
            Run the server of a federation: the relay, the coordinator and its journal.

            Examples:
              demofl server --config server.yaml
              demofl server job.yaml --port 7070 --roster roster.txt --tls-cert server-tls.crt --tls-key server-tls.key
              demofl server job.yaml --tls-cert server-tls.crt --tls-key server-tls.key --federation-key ca.crt --tls-client-ca ca.crt
              demofl server job.yaml --folder runs/today --resume
              demofl server job.yaml --cluster servers.yaml --key server-1.key --roster roster.txt --tls-cert server-tls.crt --tls-key server-tls.key
              demofl server --service
              demofl server --service --cluster servers.yaml --key server-1.key --admin-token-file operators.token --roster roster.txt
            """)
        {
            JobPath, new ConfigOption(), Set, Service, KeepJobs, TimeSlice, PrivateJobs, Cluster, ClusterPort, BeginWithMajority,
            Repeatable, WaitForAll, LocalRun, GivenKeys,
        };
        Server.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    /// <summary>Only a service keeps a job from some of its users.</summary>
    public static void RequireNoReaders(JobValues job)
    {
        if (Coordinator.Definitions.JobReaders.IsRestricted(job.Texts))
        {
            throw new CliException("Only a service keeps a job private. Submit it to `demofl server --service`, or leave readers out.");
        }
    }

    private static TimeSpan? SliceOf(ParseResult parsed)
    {
        if (parsed.GetValue(TimeSlice) is not { } text)
        {
            return null;
        }

        return JobHost.CheckedSlice(DurationText.TryParse(text, out var slice) ? slice : TimeSpan.Zero);
    }

    private static async Task<int> RunAsync(ParseResult parsed)
    {
        bool service = parsed.GetValue(Service);
        if (service && (parsed.GetValue(JobPath) is not null || parsed.GetValue(Set)!.Length > 0 || Server.IsResume(parsed)))
        {
            throw new CliException("--service takes its jobs by `demofl job submit`, and resumes them automatically. Leave out the job file, --set and --resume.");
        }

        if (parsed.GetValue(KeepJobs) is { } kept && (!service || kept < 1))
        {
            throw new CliException("--keep-jobs requires --service, and a number of at least 1.");
        }

        var slice = SliceOf(parsed);
        if (!service && (slice is not null || parsed.GetValue(PrivateJobs)))
        {
            throw new CliException("--time-slice and --private-jobs require --service.");
        }

        var cluster = parsed.GetValue(Cluster);
        if (cluster is null && (parsed.GetValue(ClusterPort) is not null || parsed.GetValue(BeginWithMajority)))
        {
            throw new CliException("--cluster-port and --begin-with-majority require a cluster. Pass its peers file with --cluster.");
        }

        var values = JobFile.Read(parsed.GetValue(JobPath)?.FullName, parsed.GetValue(Set)!);
        if (!parsed.GetValue(LocalRun))
        {
            RequireNoReaders(values);
            Hosting.Runs.JobPaths.Warn(parsed.GetValue(JobPath)?.FullName, parsed.GetValue(Set)!);
        }

        string[]? givenKeys = parsed.GetValue(GivenKeys)?.Split(',', StringSplitOptions.RemoveEmptyEntries);
        using var heap = StandardStreams.OwnsProcess ? SmallHeap.Keep() : null;
        return await Server.RunAsync(parsed, service, async ready =>
        {
            var settings = ready.Settings with { KeptJobs = parsed.GetValue(KeepJobs), IsLocalRun = parsed.GetValue(LocalRun) };
            ready = ready with { Settings = settings with { TimeSlice = slice, HasPrivateJobs = parsed.GetValue(PrivateJobs) } };
            var servers = cluster is null ? null : ServerListFile.Follow(cluster.FullName, ready.Settings) with
            {
                Port = parsed.GetValue(ClusterPort), BeginsWithMajority = parsed.GetValue(BeginWithMajority),
            };
            using var export = ready.Export(servers?.Self?.Name);
            return await (servers is not null ? ClusterHost.RunAsync(ready, servers, service ? null : values)
                : service ? JobHost.RunAsync(ready)
                : RunHost.RunAsync(ready, values, parsed.GetValue(Repeatable), parsed.GetValue(WaitForAll), givenKeys));
        });
    }
}
