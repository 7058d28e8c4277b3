using System.Text.Json.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Relay.Backups;
using DemoFl.Relay.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting;

/// <summary><c>demofl server</c> with a job: one run, from its start or where it stopped, to its end.</summary>
internal static class RunHost
{
    /// <summary>What a round has left to finish when a service manager stops the server: half of what those usually wait.</summary>
    public static readonly TimeSpan RoundPatience = TimeSpan.FromSeconds(20);

    /// <summary>Runs until the job is done or somebody stops it. A run that turns out to be an older copy of itself goes on under a new id.</summary>
    /// <param name="ready">The server.</param>
    /// <param name="values">Its job's settings.</param>
    /// <param name="make">Makes the job of them.</param>
    /// <param name="show">Shows the result, a file, where that is more than its name.</param>
    public static async Task<int> RunAsync(ReadyServer ready, JobValues values, Func<JobValues, Relay.Job> make, Action<string>? show = null)
    {
        var (settings, events) = (ready.Settings, ready.Events);
        RequireSameJob(settings, values);
        IRunObserver observer = events is not null
            ? events
            : new RunLines(Console.Out, settings.Trust is RosterTrust trust ? NodeNames.Of(trust.Roster) : NodeNames.None);
        using var stop = new StopSignal(ready.ExitWithInput);
        OutdatedRunException? outdated = null;
        while (true)
        {
            if (outdated is not null)
            {
                Renew(outdated, settings.Folder, events);
            }

            await using var server = await StartAsync(settings, () => StoredJob.Make(settings.Folder, values, make), observer, ready.Level);
            if (!settings.Resume)
            {
                JobRecord.Write(settings.Folder, values);
            }

            Announce(server, events);
            if (outdated is null)
            {
                TrustWarning.Write(settings.Trust);
            }

            await using var stopping = stop.Token.Register(() => server.Stop(RoundPatience));
            await using var hurrying = stop.Hurry.Register(() => server.Stop());
            try
            {
                var outcome = await OutcomeAsync(server, settings.Folder);
                if (outcome.Succeeded && server.NewestCheckpoint is { } result)
                {
                    show?.Invoke(result);
                }

                return Conclude(outcome, events, server.IsStopped, make == JobFactory.Make, TreeModels.Write(server.NewestCheckpoint), server.Best);
            }
            catch (OutdatedRunException e)
            {
                // Where the nodes look for it.
                (outdated, settings) = (e, settings with { Resume = true, Port = server.Address.Port, HttpPort = server.Pages?.Port });
            }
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

    private static async Task<Server> StartAsync(ServerSettings settings, Func<Relay.Job> make, IRunObserver observer, LogLevel level)
    {
        try
        {
            var job = make();
            Datasets.ReturnMemory();
            return await Server.StartAsync(settings, job, observer, ConsoleLog.At(level));
        }
        catch (Exception e) when (settings.Resume && e is InvalidDataException or FileNotFoundException && e.Message.Contains(settings.Folder, StringComparison.Ordinal))
        {
            throw new CliException(
                $"The run in {settings.Folder} cannot resume: {Refusals.Line(e).TrimEnd('.')}. Restore a backup by `demofl backup restore`, or start another run.",
                ExitCode.Usage, e);
        }
        catch (IOException e) when (MachineFailure.IsLocked(e))
        {
            throw new CliException($"The run in {settings.Folder} is in use by another server. Stop that one, or name another folder.", ExitCode.NotNow, e);
        }
    }

    private static void Announce(Server server, EventLines? events)
    {
        if (events is not null)
        {
            events.Write("listening", new JsonObject
            {
                ["address"] = server.Address.ToString(), ["pages"] = server.Pages?.ToString(), ["run"] = server.Run.ToString(),
            });
            return;
        }

        Console.WriteLine($"Listening on {server.Address}{(server.Pages is { } pages ? $", pages on {pages}" : "")}, run {server.Run}.");
    }

    private static async Task<(bool Succeeded, string Reason)> OutcomeAsync(Server server, string folder)
    {
        try
        {
            return await server.Completion;
        }
        catch (IOException e) when (e is not OutdatedRunException)
        {
            throw new CliException(
                $"The run in {folder} cannot continue: {Refusals.Line(e.InnerException ?? e).TrimEnd('.')}. Fix the cause and restart with --resume; committed rounds are kept.",
                ExitCode.Failed, e);
        }
    }

    /// <summary>Says how the run ended.</summary>
    public static int Conclude((bool Succeeded, string Reason) outcome, EventLines? events, bool interrupted, bool trains, string? result, (string Path, Protocol.Round Round)? best)
    {
        var (succeeded, reason) = outcome;
        if (events is not null)
        {
            events.Write("finished", new JsonObject
            {
                ["succeeded"] = succeeded, ["reason"] = reason, ["checkpoint"] = result,
                ["best"] = best?.Path, ["bestRound"] = best?.Round.Value,
            });
        }
        else
        {
            (succeeded || interrupted ? Console.Out : Console.Error).WriteLine($"{reason}. {(trains ? "Model" : "Result")}: {result ?? "none committed"}");
            if (best is { } model)
            {
                Console.WriteLine($"Best model, of round {model.Round}: {model.Path}");
            }
        }

        return succeeded ? ExitCode.Success : interrupted ? ExitCode.Interrupted : ExitCode.Failed;
    }

    private static void Renew(OutdatedRunException outdated, string folder, EventLines? events)
    {
        var run = RunBackup.Renew(folder);
        if (events is null)
        {
            Console.Error.WriteLine($"{outdated.Message}. It resumes from its committed rounds, as run {run}.");
        }
        else
        {
            events.Write("renewed", new JsonObject { ["run"] = run.ToString(), ["reason"] = outdated.Message });
        }
    }
}
