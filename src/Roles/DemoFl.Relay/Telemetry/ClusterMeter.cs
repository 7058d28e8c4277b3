using System.Diagnostics.Metrics;
using DemoFl.Relay.Cluster;

namespace DemoFl.Relay.Telemetry;

/// <summary>Metrics of a cluster server, whether or not it coordinates. Disposed with the server. Thread-safe.</summary>
internal sealed class ClusterMeter : IDisposable
{
    private readonly Meter _meter = new(RelayMeter.Name);

    /// <param name="look">Returns the states of all servers.</param>
    public ClusterMeter(Func<IReadOnlyList<ServerRow>> look)
    {
        _meter.CreateObservableGauge(
            "demofl.server.coordinates",
            () => look().Count(s => s is { Self: true, Coordinates: true }),
            "{server}",
            "1 if this server is the coordinator, otherwise 0."
        );
        _meter.CreateObservableGauge(
            "demofl.server.behind",
            () => look().First(s => s.Self).Behind,
            "{entry}",
            "Replication lag: committed log entries that this server lacks."
        );
        _meter.CreateObservableGauge(
            "demofl.server.votes",
            () => look().Count(s => s is { Self: true, Counts: true }),
            "{server}",
            "1 if this server counts towards a majority; 0 while it recovers from an empty or restored folder."
        );
        _meter.CreateObservableGauge(
            "demofl.servers",
            ByState,
            "{server}",
            "Cluster servers by state: reached (including this one) or missing."
        );

        IEnumerable<Measurement<long>> ByState()
        {
            int reached = look().Count(s => s.Reached);
            int missing = look().Count(s => !s.Reached);
            return [Of(reached, "reached"), Of(missing, "missing")];
        }
    }

    public void Dispose() => _meter.Dispose();

    private static Measurement<long> Of(int servers, string state) =>
        new(servers, new KeyValuePair<string, object?>("demofl.server.state", state));
}
