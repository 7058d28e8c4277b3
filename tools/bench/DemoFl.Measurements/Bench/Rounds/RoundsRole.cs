using System.Text.Json;
using DemoFl.Relay;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>The process of <see cref="RoundSuite"/>: a masked and a plain federation, whose rounds take turns.</summary>
internal sealed class RoundsRole : IWorkerRole
{
    public Task<object>? Answer(string question, JsonElement about) =>
        question switch
        {
            "measure" => MeasureAsync(about.GetBoolean()),
            "exact" => ExactRoundSuite.MeasureHereAsync(about.GetBoolean()),
            _ => null,
        };

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static async Task<object> MeasureAsync(bool isQuick)
    {
        // The JIT stays active for about twenty iterations, mostly during masked rounds.
        var (many, parameters, warmUps, rounds) = isQuick ? (5, 10_000, 0, 2) : (100, 1_000_000, 24, 41);
        var masked = new IdleFederation(many, parameters, Layout.Masked);
        var half = await TrafficAsync(masked with { RingBits = 16 });
        await using var ours = await PacedFederation.StartAsync(masked, warmUps + rounds);
        await using var open = await PacedFederation.StartAsync(masked with { Layout = Layout.Plain }, warmUps + (2 * rounds));
        using var unavoidable = new LeastSecurity(open, many, parameters);
        await InTurn.RunAsync(warmUps, turns: 0, ours.RoundAsync, unavoidable.RoundAsync);
        var taken = await InTurn.RunAsync(warmUps: 0, rounds, ours.RoundAsync, open.RoundAsync, unavoidable.RoundAsync);
        var secure = taken[0];
        var plain = taken[1];
        var least = taken[2];
        double vector = (double)parameters * sizeof(float);
        return new Row[]
        {
            Time($"round-{many}", secure, plain),
            Time($"round-{many}-least", secure, least, Budget.AtMost(1.1)),
            Row.Compare($"round-{many}-cpu", "CPU-s", CpuSeconds(secure), CpuSeconds(plain)),
            Added("security-cpu", secure, plain),
            Added("security-cpu-least", least, plain),
            Bytes("party-upload", ours.Traffic.Up, open.Traffic.Up, 1.01),
            Bytes("party-upload-16-bits", half.Up, open.Traffic.Up, 0.51),
            Bytes("server-traffic", ours.Traffic.Up + ours.Traffic.Down, vector * 2 * many, 1.01),
        };
    }

    private static async Task<TrafficCount> TrafficAsync(IdleFederation federation)
    {
        var paced = await PacedFederation.StartAsync(federation, rounds: 1);
        await paced.DisposeAsync();
        return paced.Traffic;
    }

    private static Row Time(string name, Cost[] rounds, Cost[] plain, Budget? budget = null) =>
        Row.Compare(name, "s", Seconds(rounds), Seconds(plain), budget);

    private static double[] Seconds(Cost[] rounds) => Array.ConvertAll(rounds, round => round.Seconds);

    private static double[] CpuSeconds(Cost[] rounds) => Array.ConvertAll(rounds, round => round.CpuSeconds);

    private static Row Added(string name, Cost[] rounds, Cost[] plain) =>
        Row.Figure(name, "CPU-s", [.. rounds.Zip(plain, (r, p) => r.CpuSeconds - p.CpuSeconds)]);

    private static Row Bytes(string name, double ours, double reference, double most) =>
        Row.Compare(name, "MB", [ours / 1e6], [reference / 1e6], Budget.AtMost(most));
}
