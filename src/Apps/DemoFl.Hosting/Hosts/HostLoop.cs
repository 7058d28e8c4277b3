using DemoFl.Coordinator.Events;
using DemoFl.Relay;
using DemoFl.Relay.Backups;

namespace DemoFl.Hosting;

/// <summary>The life of a server process, alone or in a cluster, with one job or a queue: start, announce, run, report.</summary>
internal static class HostLoop
{
    /// <summary>The time left to a round when a service manager stops the server: half of what those usually wait.</summary>
    public static readonly TimeSpan RoundPatience = TimeSpan.FromSeconds(20);

    /// <summary>Returns the exit code. A run that turns out to be a stale copy resumes under a new id.</summary>
    public static async Task<int> RunAsync(ReadyServer ready, Func<ServerSettings, Task<HostedServer>> start)
    {
        using var stop = ready.Stop is { } token ? new StopSignal(token) : new StopSignal(ready.ExitWithInput);
        var settings = ready.Settings;
        for (OutdatedRunException? outdated = null; ; Renew(outdated, settings.Folder, ready.Events))
        {
            var hosted = await start(settings);
            await using var server = hosted.Server;
            Announce(hosted, ready.Events);
            if (outdated is null && !settings.IsLocalRun)
            {
                TrustWarning.Write(settings.Trust);
                TrustWarning.WriteIfPlaintext(hosted.Address, settings);
            }

            ready.Started(hosted);
            try
            {
                return (await hosted.RunAsync(stop))?.Conclude(ready.Events) ?? ExitCode.Success;
            }
            catch (OutdatedRunException e) when (server is Relay.Hosting.Server)
            {
                // Keep the ports at which the nodes look for the server.
                outdated = e;
                settings = settings with { Resume = true, Port = hosted.Address.Port, HttpPort = hosted.Pages?.Port };
            }
        }
    }

    private static void Announce(HostedServer hosted, EventLines? events)
    {
        if (events is null)
        {
            CommandContext.Current.Output.WriteLine(
                hosted.Greeting($"{hosted.Address}{(hosted.Pages is { } pages ? $", pages on {pages}" : "")}")
            );
            return;
        }

        events.Write(hosted.Listening);
    }

    private static void Renew(OutdatedRunException outdated, string folder, EventLines? events)
    {
        var run = RunBackup.Renew(folder);
        if (events is null)
        {
            CommandContext.Current.Error.WriteLine($"{outdated.Message}. It resumes from its committed rounds, as run {run}.");
        }
        else
        {
            events.Write(new RunLine.Renewed(run.ToString(), outdated.Message));
        }
    }
}
