using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Processes;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl server</c>: relay, coordinator and journal of one run.</summary>
internal sealed class ServerCommand
{
    private readonly Argument<FileInfo?> _jobPath = SharedOptions.JobFile();
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<bool> _service = new("--service") { Description = "Run as a service: accept jobs from `demofl job` and run them in order, until stopped." };
    private readonly Option<FileInfo?> _cluster = new(Flags.Cluster)
    {
        Description = "Join a high-availability cluster: a signed roster, or the peers file of all servers (see `demofl keys peers`). "
            + "--key identifies this server. A higher version of the file changes the servers without a restart.",
    };
    private readonly Option<int?> _clusterPort = new(Flags.ClusterPort) { Description = "With --cluster: port for the other servers; 0 picks a free one. Default: the port in the peers file." };
    private readonly Option<bool> _beginWithMajority = SharedOptions.BeginWithMajority();
    private readonly Option<int?> _keepJobs = new("--keep-jobs")
    {
        Description = "With --service: keep this many finished jobs, and delete older ones with their results. Default: keep all.",
    };
    private readonly Option<string?> _timeSlice = new("--time-slice")
    {
        Description = "With --service: a training job yields to the others after this time, such as 10m. Default: it runs to its end.",
        HelpName = "TIME",
    };
    private readonly Option<bool> _privateJobs = new("--private-jobs")
    {
        Description = "With --service: only its author and administrators see a new job, unless it sets the key `readers`.",
    };
    private readonly Option<bool> _repeatable = SharedOptions.Repeatable();

    private readonly Option<bool> _waitForAll = new(Flags.WaitForAll)
    {
        Description = "Wait for all parties on resume too. For use by a parent process that starts them.", Hidden = true,
    };
    private readonly Option<bool> _localRun = new(Flags.LocalRun)
    {
        Description = "Do not wait for a faulty party to recover. For use by a parent process that starts the parties.", Hidden = true,
    };
    private readonly Option<bool> _sharesTestTable = new(Flags.SharesTestTable)
    {
        Description = "The parties train on the job's table. For use by a parent process that starts them.", Hidden = true,
    };
    private readonly Option<string?> _givenKeys = new(Flags.GivenKeys)
    {
        Description = "The job keys that the user has set. For use by a parent process that passes every key.", Hidden = true,
    };
    private readonly ServerOptions _server = new();

    public static Command Create() => new ServerCommand().Build();

    private Command Build()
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
            _jobPath, new ConfigOption(), _set, _service, _keepJobs, _timeSlice, _privateJobs, _cluster, _clusterPort, _beginWithMajority,
            _repeatable, _waitForAll, _localRun, _sharesTestTable, _givenKeys,
        };
        _server.AddTo(command);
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

    private TimeSpan? SliceOf(ParseResult parsed)
    {
        if (parsed.GetValue(_timeSlice) is not { } text)
        {
            return null;
        }

        return JobHost.CheckedSlice(DurationText.TryParse(text, out var slice) ? slice : TimeSpan.Zero);
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        bool service = parsed.GetValue(_service);
        if (service && (parsed.GetValue(_jobPath) is not null || parsed.GetValue(_set)!.Length > 0 || _server.IsResume(parsed)))
        {
            throw new CliException("--service takes its jobs by `demofl job submit`, and resumes them automatically. Leave out the job file, --set and --resume.");
        }

        if (parsed.GetValue(_keepJobs) is { } kept && (!service || kept < 1))
        {
            throw new CliException("--keep-jobs requires --service, and a number of at least 1.");
        }

        var slice = SliceOf(parsed);
        if (!service && (slice is not null || parsed.GetValue(_privateJobs)))
        {
            throw new CliException("--time-slice and --private-jobs require --service.");
        }

        var cluster = parsed.GetValue(_cluster);
        if (cluster is null && (parsed.GetValue(_clusterPort) is not null || parsed.GetValue(_beginWithMajority)))
        {
            throw new CliException("--cluster-port and --begin-with-majority require a cluster. Pass its peers file with --cluster.");
        }

        var values = JobFile.Read(parsed.GetValue(_jobPath)?.FullName, parsed.GetValue(_set)!);
        if (!parsed.GetValue(_localRun))
        {
            RequireNoReaders(values);
            Hosting.Runs.JobPaths.Warn(parsed.GetValue(_jobPath)?.FullName, parsed.GetValue(_set)!);
        }

        string[]? givenKeys = parsed.GetValue(_givenKeys)?.Split(',', StringSplitOptions.RemoveEmptyEntries);
        using var heap = CommandContext.Current.OwnsProcess ? SmallHeap.Keep() : null;
        return await _server.RunAsync(parsed, service, async ready =>
        {
            var settings = ready.Settings with { KeptJobs = parsed.GetValue(_keepJobs), IsLocalRun = parsed.GetValue(_localRun) };
            settings = settings with { SharesTestTable = parsed.GetValue(_sharesTestTable) };
            ready = ready with { Settings = settings with { TimeSlice = slice, HasPrivateJobs = parsed.GetValue(_privateJobs) } };
            var servers = cluster is null ? null : ServerListFile.Follow(cluster.FullName, ready.Settings) with
            {
                Port = parsed.GetValue(_clusterPort), BeginsWithMajority = parsed.GetValue(_beginWithMajority),
            };
            await using var held = service ? JobHost.Lock(ready.Settings.Folder) : null;
            using var export = ready.Export(servers?.Self?.Name);
            return await (servers is not null ? ClusterHost.RunAsync(ready, servers, service ? null : values)
                : service ? JobHost.RunAsync(ready)
                : RunHost.RunAsync(ready, values, parsed.GetValue(_repeatable), parsed.GetValue(_waitForAll), givenKeys));
        });
    }
}
