using System.Net;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Relay;
using DemoFl.Relay.Backups;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting;

/// <summary>Validated configuration for starting a server.</summary>
/// <param name="Settings">Its settings.</param>
/// <param name="TokenFile">Path of the admin token file, or null.</param>
/// <param name="Events">Sink for JSON events; null for text output.</param>
/// <param name="Level">Log level.</param>
/// <param name="ExitWithInput">Whether to stop when standard input closes.</param>
internal sealed record ReadyServer(ServerSettings Settings, string? TokenFile, EventLines? Events, LogLevel Level, bool ExitWithInput)
{
    public const string TokenFileName = "admin.token";

    public Action<ILoggingBuilder> Logging { get; init; } = ConsoleLog.At(Level);

    /// <summary>Stops a server in another program, which keeps its signals; null in the command.</summary>
    public CancellationToken? Stop { get; init; }

    /// <summary>Called whenever the server has begun to listen.</summary>
    public Action<HostedServer> Started { get; init; } = _ => { };

    public NodeNames Names => Settings.Trust is RosterTrust trust ? NodeNames.Of(trust.Roster) : NodeNames.None;

    /// <summary>The line that a service adds to its greeting.</summary>
    public string TokenLine => $"{Environment.NewLine}The admin token is in {TokenFile}.";

    /// <summary>Makes a server's folder, and returns its key, which by default is in that folder.</summary>
    public static IdentityKey OpenFolder(string folder, string? keyFile)
    {
        RestoreTarget.RequireComplete(folder);
        RunPlace.MakePrivate(folder);
        return IdentityKey.LoadOrCreate(keyFile ?? Path.Combine(folder, "server.key"));
    }

    /// <exception cref="CliException">The settings are invalid, or a port cannot be used.</exception>
    public static void Require(ServerSettings settings)
    {
        if (settings.Errors() is { Count: > 0 } errors)
        {
            throw new CliException(string.Join(Environment.NewLine, errors));
        }

        // Check the ports up front, by option name: Kestrel's bind error does not say which port failed.
        List<(string Option, int Port)> ports = [(Flags.Port, settings.Port)];
        if (settings.HttpPort is { } httpPort)
        {
            ports.Add((Flags.HttpPort, httpPort));
        }

        PortCheck.Require(settings.Address, ports);
        bool admitsAnyone = settings is { Trust.VouchesForKeys: false, Tokens: null, ClientAuthority: null };
        if (admitsAnyone && !IPAddress.IsLoopback(settings.Address) && !settings.TrustsFirstUse)
        {
            throw new CliException(
                $"Anybody who reaches {settings.Address} could join as a node. "
                    + "Give --roster or --federation-key, or accept that with --trust-on-first-use."
            );
        }
    }

    /// <summary>Exports this process's telemetry until disposed.</summary>
    /// <param name="member">The server's name in its cluster; null for a single server.</param>
    public OtlpExport Export(string? member = null) => new("demofl-server", member ?? Settings.Name);
}
