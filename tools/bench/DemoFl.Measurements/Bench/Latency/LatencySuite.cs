using System.Diagnostics;
using System.Text.Json;

namespace DemoFl.Measurements.Bench.Latency;

/// <summary>A suite of <c>latency.py</c>, which runs DemoFl and Flower over the same links, each with a delay and rates.</summary>
internal sealed class LatencySuite(string name) : ISuite
{
    private static readonly string[] Names = ["latency", "latency-rate", "latency-bytes", "latency-window", "latency-trees", "latency-cox"];

    public static IEnumerable<ISuite> All => Names.Select(name => new LatencySuite(name));

    public string Name => name;

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        string script = Path.GetFullPath("../../../Bench/Latency/latency.py", AppContext.BaseDirectory);
        var start = new ProcessStartInfo(PeerPython.Program, [script, name, "--json", "--turns", isQuick ? "1" : "3"])
        {
            RedirectStandardOutput = true,
            Environment = { ["DEMOFL"] = Demofl.Program },
        };
        using var python = Process.Start(start)!;
        string output = await python.StandardOutput.ReadToEndAsync();
        await python.WaitForExitAsync();
        if (python.ExitCode != 0)
        {
            throw new MeasurementException($"{name} failed; its output is above.");
        }

        return [.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(RowOf)];
    }

    private static Row RowOf(string line)
    {
        var series = JsonSerializer.Deserialize<Series>(line, JsonSerializerOptions.Web)!;
        return Row.Compare(series.Name, series.Unit, series.Ours, series.Reference, series.Most is { } most ? Budget.AtMost(most) : null);
    }

    private sealed record Series(string Name, string Unit, double[] Ours, double[] Reference, double? Most);
}
