using BenchmarkDotNet.Jobs;
using DemoFl.Measurements.Kernels;

namespace DemoFl.Measurements.Tests.Kernels;

[Long]
public sealed class NarrowerProcessorsTests
{
    [Fact]
    public void Beside_JobAndMutator_RepeatsTheJobAlone()
    {
        var jobs = NarrowerProcessors.Beside([Job.ShortRun, Job.Default.WithIterationCount(5).AsMutator()]);
        Assert.Equal([null, "DOTNET_EnableAVX512=0", "DOTNET_EnableAVX2=0", "DOTNET_EnableHWIntrinsic=0"], jobs.Select(Switch));
        Assert.All(jobs, job => Assert.Equal(Job.ShortRun.Run.IterationCount, job.Run.IterationCount));
    }

    [Fact]
    public void Beside_NoJob_RepeatsTheDefault() => Assert.Equal(4, NarrowerProcessors.Beside([]).Length);

    private static string? Switch(Job job) => job.Environment.EnvironmentVariables?.Single() is { } variable ? $"{variable.Key}={variable.Value}" : null;
}
