using DemoFl.Institution;

namespace DemoFl.Relay.Cluster;

/// <summary>Settings of one server in a cluster.</summary>
internal sealed record ClusterSettings
{
    /// <summary>Settings for serving nodes, as on a standalone server. The key must be in the server list.</summary>
    public required ServerSettings Server { get; init; }

    /// <summary>All servers, with the addresses at which they reach each other.</summary>
    public required PeerList Servers { get; init; }

    /// <summary>
    /// Returns the newest version of the list, or throws <see cref="InvalidDataException"/> with the reason that it is unusable. Called
    /// every two heartbeats. Null if the list never changes.
    /// </summary>
    internal Func<PeerList>? Newest { get; init; }

    /// <summary>Whether the list comes from a signed roster, so that no plain list may replace it.</summary>
    internal bool FollowsRoster { get; init; }

    /// <summary>Whether the list succeeds one with other servers, whose cluster may still be running.</summary>
    internal bool HasChangedList { get; init; }

    /// <summary>The port for the other servers; the one in the list by default, 0 for a free one.</summary>
    public int? Port { get; init; }

    /// <summary>Heartbeat interval, 250 ms by default. Four missed heartbeats trigger an election.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The operator's assertion that no run ever existed, which lets a majority bootstrap without the rest. Setting it later, with one disk
    /// lost and another server down, can lose the run.
    /// </summary>
    public bool BeginsWithMajority { get; init; }

    /// <summary>How long to linger for servers that have not seen the end of the run; 10 s by default.</summary>
    public TimeSpan Farewell { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>This server's entry in the list, or null.</summary>
    public Peer? Self => Servers.Members.FirstOrDefault(m => m.PublicKey.Span.SequenceEqual(Server.Key.PublicKey.Span));

    /// <summary>Validation errors, one line each.</summary>
    public IReadOnlyList<string> Errors() =>
        [
            .. Server.Errors(),
            .. Servers.Errors(),
            .. Self is null
                ? ["No server in the list has this one's key. Name its key file by --key, or add its .pub line to the list."]
                : Array.Empty<string>(),
        ];
}
