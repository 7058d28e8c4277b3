using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>What the server in this process measures by itself (docs/reference/metrics.md). Thread-safe.</summary>
internal sealed class ServerSignals : IDisposable
{
    private readonly ConcurrentQueue<double> _beats = new();
    private readonly MeterListener _listener = new();
    private long _traffic;

    public ServerSignals()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name is "demofl.heartbeat.duration" or "demofl.relay.io") listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>((_, seconds, _, _) => _beats.Enqueue(seconds));
        _listener.SetMeasurementEventCallback<long>((_, bytes, _, _) => _traffic += bytes);
        _listener.Start();
    }

    /// <summary>Round trips of heartbeats since the last call, in seconds.</summary>
    public double[] TakeBeats()
    {
        List<double> taken = [];
        while (_beats.TryDequeue(out double seconds)) taken.Add(seconds);
        return [.. taken];
    }

    /// <summary>Bytes of gRPC messages in both directions since the federation was opened.</summary>
    public long TrafficBytes()
    {
        lock (_listener)
        {
            _traffic = 0;
            _listener.RecordObservableInstruments();
            return _traffic;
        }
    }

    public void Dispose() => _listener.Dispose();
}
