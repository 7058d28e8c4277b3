namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>Overhead of secure aggregation over plain federated averaging, in rounds without training.</summary>
internal sealed class RoundSuite : ISuite
{
    public string Name => "rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        using var federations = Worker.Start(WorkerHost.Rounds, hasBuffersOfMany: true);
        return await federations.AskAsync<Row[]>("measure", isQuick);
    }
}
