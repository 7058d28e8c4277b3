using BenchmarkDotNet.Jobs;

namespace DemoFl.Measurements.Kernels;

/// <summary>Processors that can do less than this one, by the runtime's switches for x64.</summary>
internal static class NarrowerProcessors
{
    private static readonly string[] Lacking = ["AVX512", "AVX2", "HWIntrinsic"];

    /// <summary>The jobs that were asked for, or the default one, and each of them once more for every processor.</summary>
    public static Job[] Beside(IEnumerable<Job> asked)
    {
        // A mutator, such as --iterationCount makes, is no job; it changes all that there are.
        Job[] jobs = [.. asked.Where(job => !job.Meta.IsMutator).DefaultIfEmpty(Job.Default)];
        return [.. jobs, .. jobs.SelectMany(job => Lacking.Select(instructions => Without(job, instructions)))];
    }

    private static Job Without(Job job, string instructions) =>
        job.WithEnvironmentVariable($"DOTNET_Enable{instructions}", "0").WithId($"without {instructions}");
}
