using System.Reflection;
using BenchmarkDotNet.Running;
using DemoFl.Kernels;

namespace DemoFl.Measurements.Tests.Kernels;

[Long]
public sealed class BenchmarkTests
{
    private static readonly Dictionary<string, BenchmarkCase> Short = typeof(VectorBenchmark).Assembly.GetExportedTypes()
        .Where(type => !type.IsAbstract)
        .SelectMany(type => BenchmarkConverter.TypeToBenchmarks(type).BenchmarksCases)
        .Where(benchmark => benchmark.Parameters["Length"] is 1_000)
        .ToDictionary(benchmark => $"{benchmark.Descriptor.WorkloadMethod.DeclaringType!.Name}.{benchmark.Descriptor.WorkloadMethod.Name}{benchmark.Parameters.DisplayInfo}");

    public static TheoryData<string> Names => [.. Short.Keys];

    /// <summary>As BenchmarkDotNet would call it, once; nothing is measured.</summary>
    [Theory]
    [MemberData(nameof(Names))]
    public void Benchmark_ShortVector_Runs(string name)
    {
        var benchmark = Short[name];
        var type = benchmark.Descriptor.Type;
        var instance = Activator.CreateInstance(type);
        foreach (var parameter in benchmark.Parameters.Items)
            type.GetProperty(parameter.Name)!.SetValue(instance, parameter.Value);

        Call(benchmark.Descriptor.GlobalSetupMethod);
        Call(benchmark.Descriptor.WorkloadMethod);

        void Call(MethodInfo? method) => method?.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, null, null);
    }
}
