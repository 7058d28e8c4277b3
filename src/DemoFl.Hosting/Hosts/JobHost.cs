using System.Text.Json.Nodes;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting;

/// <summary><c>demofl server --service</c>: runs the jobs that <c>demofl job</c> gives it.</summary>
internal static class JobHost
{
    /// <summary>Runs until it is stopped, which is the orderly end.</summary>
    /// <exception cref="IOException">The server's folder cannot be used, or what has become of a job cannot be kept in it.</exception>
    public static async Task<int> RunAsync(ServerSettings settings, string tokenFile, EventLines? events, LogLevel level, bool exitWithInput)
    {
        using var stop = new StopSignal(exitWithInput);
        await using var server = await JobServer.StartAsync(settings, new JobDesk(), ConsoleLog.At(level));
        await using var registration = stop.Token.Register(server.Stop);
        if (events is not null)
        {
            events.Write("listening", new JsonObject { ["address"] = server.Address.ToString(), ["pages"] = server.Pages?.ToString(), ["tokenFile"] = tokenFile });
        }
        else
        {
            Console.WriteLine($"Listening on {server.Address}{(server.Pages is { } pages ? $", pages on {pages}" : "")}, for nodes and jobs.");
            Console.WriteLine($"The admin token is in {tokenFile}.");
        }

        TrustWarning.Write(settings.Trust);
        await server.Completion;
        return ExitCode.Success;
    }
}
