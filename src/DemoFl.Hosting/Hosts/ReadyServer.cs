using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Relay;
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
    public NodeNames Names => Settings.Trust is RosterTrust trust ? NodeNames.Of(trust.Roster) : NodeNames.None;

    /// <summary>The line that a service adds to its greeting.</summary>
    public string TokenLine => $"{Environment.NewLine}The admin token is in {TokenFile}.";

    /// <summary>Exports this process's telemetry until disposed.</summary>
    /// <param name="member">The server's name in its cluster; null for a single server.</param>
    public OtlpExport Export(string? member = null) => new("demofl-server", member ?? Settings.Name);
}
