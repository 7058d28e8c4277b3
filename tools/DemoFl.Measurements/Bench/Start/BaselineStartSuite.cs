namespace DemoFl.Measurements.Bench.Start;

/// <summary>Time and memory of the README's Cox model and Python example, in turns with an earlier release.</summary>
internal sealed class BaselineStartSuite : ISuite
{
    private const string RunFile = "import runpy, sys; runpy.run_path(sys.argv.pop(1), run_name='__main__')";

    private static readonly string[] Examples = ["start-cox", "start-python"];

    public string Name => "baseline-start";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        if (Demofl.Baseline is not { } baseline)
        {
            await Console.Error.WriteLineAsync($"{Name} is skipped: set DEMOFL_BASELINE to an earlier release's program.");
            return [];
        }

        string script = Path.GetFullPath("../../../Bench/Start/readme_starts.py", AppContext.BaseDirectory);
        double[][] lines = await PeerPython.RunAsync(RunFile, script, isQuick ? "1" : "5", Demofl.Program, baseline);
        if (lines.Length == 0)
        {
            throw new MeasurementException("The README's examples did not run.");
        }

        List<Row> rows = [];
        foreach (var pairs in lines.GroupBy(line => Examples[(int)line[0]]))
        {
            rows.Add(Row.Compare(pairs.Key, "s", Column(1), Column(3), Budget.AtMost(0.5)));
            rows.Add(Row.Compare($"{pairs.Key}-memory", "MiB", Column(2), Column(4), Budget.AtMost(1)));

            double[] Column(int index) => [.. pairs.Select(pair => pair[index])];
        }

        return rows;
    }
}
