using BenchmarkDotNet.Configs;
using BenchmarkDotNet.ConsoleArguments;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Running;
using DemoFl.Kernels;

namespace DemoFl.Measurements.Kernels;

/// <summary>Measures the kernels of sharing one by one. All arguments but <c>--narrower</c> are BenchmarkDotNet's.</summary>
internal static class KernelCommand
{
    private const string Narrower = "--narrower";

    public static int Run(string[] arguments)
    {
        string[] rest = [.. arguments.Where(argument => argument != Narrower)];
        var config = ManualConfig.Create(DefaultConfig.Instance).AddDiagnoser(MemoryDiagnoser.Default).WithArtifactsPath("artifacts/kernels");
        if (ConfigParser.Parse(rest, NullLogger.Instance) is { isSuccess: true, config: var asked, options: var options })
        {
            if (arguments.Contains(Narrower))
                config.AddJob(NarrowerProcessors.Beside(asked.GetJobs()));

            // Without a filter the switcher would ask which.
            if (!options.Filters.Any())
                rest = [.. rest, "--filter", "*"];
        }

        var summaries = BenchmarkSwitcher.FromAssembly(typeof(VectorBenchmark).Assembly).Run(rest, config);
        return summaries.All(summary => !summary.HasCriticalValidationErrors && summary.Reports.All(report => report.Success)) ? 0 : 1;
    }
}
