namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>Whole rounds in which nobody trains: what security costs beside plain federated averaging.</summary>
internal sealed class RoundSuite : ISuite
{
    public string Name => "rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        using var federations = Worker.Start(WorkerHost.Rounds, hasBuffersOfMany: true);
        return await federations.AskAsync<Row[]>("measure", isQuick);
    }
}
