namespace DemoFl.Measurements.Bench.Scale;

/// <summary>The server and the set-up with very many nodes. On Linux, where a process's memory can be read as the system counts it.</summary>
internal sealed class ScaleSuite : ISuite
{
    public string Name => "scale";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var effort = isQuick ? ScaleEffort.Quick : ScaleEffort.Full;
        return [.. await SetUpCosts.MeasureAsync(effort), .. await LightRounds.MeasureMemoryAsync(effort)];
    }
}
