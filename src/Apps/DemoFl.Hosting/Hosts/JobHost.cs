using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Jobs;

namespace DemoFl.Hosting;

/// <summary><c>demofl server --service</c>: runs the jobs that <c>demofl job</c> gives it.</summary>
internal static class JobHost
{
    /// <exception cref="CliException">The time slice is out of range.</exception>
    public static TimeSpan CheckedSlice(TimeSpan slice) =>
        slice > TimeSpan.Zero && slice <= TimeSpan.FromDays(7)
            ? slice
            : throw new CliException("--time-slice is a time from 1ms to 168h, such as 10m. To run jobs in order, leave it out.");

    /// <summary>Two services in one folder, alone or in a cluster, would give two jobs the same number and run each other's jobs.</summary>
    /// <exception cref="CliException">Another service has the folder.</exception>
    public static FileStream Lock(string folder)
    {
        string path = Path.Combine(PrivateFolder.Create(folder).FullName, "service.lock");
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
        }
        catch (IOException e) when (MachineFailure.IsLocked(e))
        {
            throw new CliException(
                $"The jobs in {folder} are in use by another server. Stop that one, or name another folder.",
                ExitCode.NotNow,
                e
            );
        }
    }

    /// <summary>Runs until it is stopped, which is the orderly end.</summary>
    /// <exception cref="IOException">The server's folder cannot be used, or what has become of a job cannot be kept in it.</exception>
    public static Task<int> RunAsync(ReadyServer ready) => HostLoop.RunAsync(ready, async settings =>
        {
            var server = await JobServer.StartAsync(settings, new JobDesk(), ready.Logging, CommandContext.Current.Clock);
            return new HostedServer(server, server.Address, server.Pages)
            {
                Listening = new RunLine.ServiceListening(server.Address.ToString(), server.Pages?.ToString(), ready.TokenFile),
                Greeting = addresses => $"Listening on {addresses}, for nodes and jobs.{ready.TokenLine}",
                IsReady = () => server.IsReady,
                RunAsync = async stop =>
                {
                    await using var stopping = stop.Token.Register(server.Stop);
                    await server.Completion;
                    return null;
                },
            };
        });
}
