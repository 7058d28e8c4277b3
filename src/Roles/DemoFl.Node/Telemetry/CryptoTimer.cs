using System.Diagnostics;

namespace DemoFl.Node.Telemetry;

/// <summary>Measures one cryptographic operation, from its making to its disposal; looks at no clock when nobody listens.</summary>
internal readonly struct CryptoTimer(string operation) : IDisposable
{
    private readonly long? _began = NodeMeter.CryptoTime.Enabled ? Stopwatch.GetTimestamp() : null;

    public void Dispose()
    {
        if (_began is { } began)
        {
            NodeMeter.CryptoTime.Record(Stopwatch.GetElapsedTime(began).TotalSeconds, new KeyValuePair<string, object?>("demofl.operation", operation));
        }
    }
}
