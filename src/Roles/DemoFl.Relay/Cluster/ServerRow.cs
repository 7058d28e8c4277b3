namespace DemoFl.Relay.Cluster;

/// <summary>The state of a cluster server, as seen by the reporting server.</summary>
/// <param name="Name">Its name in the server list.</param>
/// <param name="Self">Whether it is the reporting server.</param>
/// <param name="Coordinates">Whether it is the coordinator.</param>
/// <param name="Reached">Whether it is reachable.</param>
/// <param name="Counts">Whether it votes and acknowledges entries. A server with an empty folder must first be admitted.</param>
/// <param name="Behind">Replication lag in log entries, as of its last message.</param>
/// <param name="Silent">Seconds since its last message, or since the reporting server started.</param>
internal sealed record ServerRow(string Name, bool Self, bool Coordinates, bool Reached, bool Counts, long Behind, double Silent)
{
    /// <summary>Whether the server is wanted, but not a voter yet.</summary>
    internal bool Joins { get; init; }

    /// <summary>Whether the server is a voter, but no longer wanted.</summary>
    internal bool Leaves { get; init; }

    /// <summary>Whether the server answers with an earlier protocol version, and therefore counts as not reached.</summary>
    internal bool IsOutdated { get; init; }

    /// <summary>A human-readable summary.</summary>
    public string Words =>
        string.Join(
            ", ",
            new[]
            {
                Coordinates ? "coordinates" : null,
                Joins ? "joins" : null,
                Leaves ? "leaves" : null,
                IsOutdated ? "must upgrade" : null,
                Reached || IsOutdated ? null : $"unreachable for {ClusterAdvice.Time(Silent)}",
                Reached && !Counts ? "waits to be admitted" : null,
                Reached && Behind > 0 ? $"{Behind} {(Behind == 1 ? "entry" : "entries")} behind" : null,
                Reached && Counts && Behind == 0 && !Coordinates ? "up to date" : null,
            }.OfType<string>()
        );
}
