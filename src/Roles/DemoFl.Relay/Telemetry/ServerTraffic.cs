using System.Diagnostics.Metrics;
using DemoFl.Coordinator;

namespace DemoFl.Relay.Telemetry;

/// <summary>The bytes of all runs that a server has coordinated, including short ones between two scrapes. Thread-safe.</summary>
internal sealed class ServerTraffic
{
    private static readonly (string Name, string Direction, Func<TrafficCount, long> Bytes)[] Accounts =
    [
        ("vectors", "receive", count => count.VectorsUp),
        ("sums", "receive", count => count.SumsUp),
        ("relay", "receive", count => count.RelayUp),
        ("control", "receive", count => count.ControlUp),
        ("models", "transmit", count => count.ModelsDown),
        ("relay", "transmit", count => count.RelayDown),
        ("control", "transmit", count => count.ControlDown),
    ];

    private readonly Lock _gate = new();
    private long[] _earlier = new long[Accounts.Length];
    private TrafficMeter _latest = new();

    /// <summary>Continues with the meter of the next run. A server coordinates one run at a time.</summary>
    public void Follow(TrafficMeter run)
    {
        lock (_gate)
        {
            _earlier = Totals();
            _latest = run;
        }
    }

    public IEnumerable<Measurement<long>> Measure() =>
        Accounts.Zip(Totals(), (account, bytes) =>
            new Measurement<long>(bytes, new("demofl.account", account.Name), new("network.io.direction", account.Direction))
        );

    private long[] Totals()
    {
        lock (_gate)
        {
            var latest = _latest.Reading;
            return [.. Accounts.Zip(_earlier, (account, earlier) => earlier + account.Bytes(latest))];
        }
    }
}
