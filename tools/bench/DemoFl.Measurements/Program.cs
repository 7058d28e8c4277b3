using DemoFl.Measurements.Bench;
using DemoFl.Measurements.Figures;

namespace DemoFl.Measurements;

/// <summary>Benchmarks and figures. The first argument is the subcommand of <c>scripts/bench</c>; the rest are its arguments.</summary>
internal static class Program
{
    public static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case ["figures", .. var rest]:
                return await FigureCommand.RunAsync(rest);
            case ["suites", .. var rest]:
                return await BenchCommand.RunAsync(rest);
            default:
                await Console.Error.WriteLineAsync("Call scripts/bench, which builds this program and says what to measure.");
                return 2;
        }
    }
}
