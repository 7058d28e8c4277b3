using DemoFl.Identity;
using DemoFl.Relay.Peers;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// The HTTP/2 window of a stream, of which an upload moves about half per round trip. Kestrel fixes it before a peer has authenticated,
/// so it is chosen at the server's start. <see cref="HostLimits.MaxUnjoinedBytes"/> keeps peers without a session from filling it.
/// </summary>
internal static class UploadWindow
{
    /// <summary>A connection's window in stream windows, so that one stalled stream does not stall the others.</summary>
    public const int StreamsPerConnection = 4;

    private const int MinBytes = 4 * 1024 * 1024;
    private const int MaxBytes = 32 * 1024 * 1024;
    private const int ConnectionsPerNode = 3;

    /// <summary>The nodes' windows share a sixteenth of the memory for vectors, which a large model's memory bound has to spare.</summary>
    private const int BudgetShare = 16;

    public static int BytesOf(ServerSettings settings)
    {
        int listed = settings.Trust is RosterTrust { Authority: null } trust ? trust.Roster.Entries.Count : 0;
        int known = Math.Max(listed, settings.ExpectedNodes);
        int nodes = known > 0 ? known : Math.Max(1, settings.Limits.MaxConnections / ConnectionsPerNode);
        return (int)Math.Clamp(settings.VectorMemoryBudget / BudgetShare / nodes, MinBytes, MaxBytes);
    }
}
