using DemoFl.Measurements.Bench;
using DemoFl.Measurements.Figures;
using DemoFl.Measurements.Kernels;

namespace DemoFl.Measurements;

/// <summary>Benchmarks and figures. The first argument names the calling script; the rest are its arguments.</summary>
internal static class Program
{
    public static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case ["figures", .. var rest]:
                return await FigureCommand.RunAsync(rest);
            case ["bench", .. var rest]:
                return await BenchCommand.RunAsync(rest);
            case ["kernels", .. var rest]:
                return KernelCommand.Run(rest);
            case [WorkerHost.Argument, var role]:
                await WorkerHost.RunAsync(role);
                return 0;
            default:
                await Console.Error.WriteLineAsync(
                    "Call scripts/figures, scripts/bench or scripts/kernels, which build this program and say what to measure."
                );
                return 2;
        }
    }
}
