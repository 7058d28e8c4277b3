namespace DemoFl.Measurements.Bench.Scale;

/// <summary>Heartbeats while everything is busy.</summary>
internal sealed class HeartbeatSuite : ISuite
{
    public string Name => "heartbeats";

    public Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick) =>
        LightRounds.MeasureBeatsAsync(isQuick ? ScaleEffort.Quick : ScaleEffort.Full);
}
