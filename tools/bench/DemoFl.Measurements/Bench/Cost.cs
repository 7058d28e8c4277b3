using System.Diagnostics;

namespace DemoFl.Measurements.Bench;

/// <summary>Wall seconds, and CPU seconds of all processes that took part.</summary>
internal readonly record struct Cost(double Seconds, double CpuSeconds)
{
    /// <summary>Measures an operation across this process and a worker, if any.</summary>
    public static async Task<Cost> OfAsync(Worker? worker, Func<Task> work)
    {
        double before = await CpuAsync();
        long begin = Stopwatch.GetTimestamp();
        await work();
        double seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        return new Cost(seconds, await CpuAsync() - before);

        async Task<double> CpuAsync() =>
            (worker is null ? 0 : await worker.CpuSecondsAsync()) + Environment.CpuUsage.TotalTime.TotalSeconds;
    }
}
