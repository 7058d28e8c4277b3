using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using DemoFl.Sites;

namespace DemoFl.Hosting;

/// <summary><c>demofl server</c> with a job: one run, from its start or where it stopped, to its end.</summary>
internal static class RunHost
{
    /// <summary>Runs until the job is done or somebody stops it.</summary>
    public static Task<int> RunAsync(
        ReadyServer ready,
        JobValues values,
        bool isRepeatable = false,
        bool waitsForAll = false,
        string[]? givenKeys = null
    )
    {
        RequireSameJob(ready.Settings, values);
        IRunObserver observer = ready.Events is { } events ? events : new RunLines(CommandContext.Current.Output, ready.Names);
        string testRows = "";
        return HostLoop.RunAsync(ready, async settings =>
        {
            var server = await StartAsync(settings, () => StoredJob.Make(settings.Folder, values, Make), observer, ready);
            if (!settings.Resume)
            {
                JobRecord.Write(settings.Folder, values);
            }

            return new HostedServer(server, server.Address, server.Pages)
            {
                Listening = new RunLine.Listening(server.Address.ToString(), server.Pages?.ToString()) { Run = server.Run.ToString() },
                Greeting = addresses => $"Listening on {addresses}, run {server.Run}.{testRows}",
                RunAsync = async stop =>
                {
                    await using var stopping = stop.Token.Register(() => server.Stop(HostLoop.RoundPatience));
                    await using var hurrying = stop.Hurry.Register(() => server.Stop());
                    var (succeeded, reason) = await OutcomeAsync(server, settings.Folder);
                    return new RunEnd(values.Task, succeeded, reason, server.NewestCheckpoint)
                    {
                        IsInterrupted = server.IsStopped,
                        Best = server.Best,
                    };
                },
            };
        });

        Relay.Job Make(JobValues settings)
        {
            var job = ready.Settings.IsLocalRun ? JobFactory.Make(settings) : JobFactory.MakeForSites(settings);
            job = job with { Submission = new() { GivenKeys = givenKeys ?? job.Submission.GivenKeys } };
            testRows = TestRowsOf(job, settings);
            var training = job.Rules.Training with { IsRepeatable = isRepeatable };
            return job with { Rules = job.Rules with { Training = training, GathersOnResume = waitsForAll } };
        }
    }

    /// <exception cref="CliException">A run is to go on with other settings than it was begun with.</exception>
    public static void RequireSameJob(ServerSettings settings, JobValues values)
    {
        if (settings.Resume && RunPlace.Changes(settings.Folder, values).ToArray() is { Length: > 0 } changes)
        {
            throw new CliException(string.Join(Environment.NewLine, changes));
        }
    }

    /// <summary>The error for a stored run whose files are damaged.</summary>
    public static CliException CannotResume(string folder, Exception e) =>
        new(
            $"The run in {folder} cannot resume: {Refusals.Line(e).TrimEnd('.')}. "
                + "Restore a backup by `demofl backup restore`, or start another run.",
            ExitCode.Usage,
            e
        );

    /// <summary>The error for a run whose files cannot be written.</summary>
    public static CliException CannotContinue(string folder, IOException e) =>
        new(
            $"The run in {folder} cannot continue: {Refusals.Line(e.InnerException ?? e).TrimEnd('.')}. "
                + "Fix the cause and restart with --resume; committed rounds are kept.",
            ExitCode.Failed,
            e
        );

    /// <summary>Without a schema, the job's table may be only an example of the columns.</summary>
    private static string TestRowsOf(Relay.Job job, JobValues values) =>
        job.HeldOut is { Names: not null } rows && !values.HasSchema
            ? $"{Environment.NewLine}Accuracy and the best model refer to {rows.Count} held-out rows of {Datasets.PlaceOf(values.Data)}. "
                + "If those are synthetic, set evaluate to false."
            : "";

    private static async Task<Server> StartAsync(ServerSettings settings, Func<Relay.Job> make, IRunObserver observer, ReadyServer ready)
    {
        Relay.Job? job = null;
        try
        {
            job = make();
            ManagedHeap.Compact();
            return await Server.StartAsync(settings, job, observer, ready.Logging, CommandContext.Current.Clock);
        }
        catch (Exception e) when (settings.Resume && job is not null && e is InvalidDataException or FileNotFoundException)
        {
            // The job's files have been read, so the error is in those of the run.
            throw CannotResume(settings.Folder, e);
        }
        catch (IOException e) when (MachineFailure.IsLocked(e))
        {
            throw new CliException(
                $"The run in {settings.Folder} is in use by another server. Stop that one, or name another folder.",
                ExitCode.NotNow,
                e
            );
        }
    }

    private static async Task<(bool Succeeded, string Reason)> OutcomeAsync(Server server, string folder)
    {
        try
        {
            return await server.Completion;
        }
        catch (IOException e) when (e is not OutdatedRunException)
        {
            throw CannotContinue(folder, e);
        }
    }
}
