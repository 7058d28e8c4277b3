namespace DemoFl.Institution.Tests.Hostile;

/// <summary>Allocation and CPU time of the whole process, since the server runs on other threads than the test.</summary>
internal readonly record struct Cost(long Bytes, TimeSpan Processor)
{
    /// <summary>What one hostile frame may cost, its sender's share included.</summary>
    private static readonly Cost Most = new(16 * 1024 * 1024, TimeSpan.FromMilliseconds(50));

    /// <summary>Limit for a cold debug build on a busy machine; still under a tenth of the unguarded parser's time.</summary>
    private static readonly TimeSpan MostOnABadDay = TimeSpan.FromMilliseconds(500);

    /// <summary>The minimum of a few runs, stopping once within <see cref="Most"/>. JIT, GC and heartbeats can only add cost.</summary>
    public static async Task<Cost> OfAsync(Func<Task> work)
    {
        const int Times = 4;
        var least = new Cost(long.MaxValue, TimeSpan.MaxValue);
        for (int i = 0; i < Times && !(least.Bytes < Most.Bytes && least.Processor < Most.Processor); i++)
        {
            long bytes = GC.GetTotalAllocatedBytes(precise: true);
            var processor = Environment.CpuUsage.TotalTime;
            await work();
            least = new Cost(
                Math.Min(least.Bytes, GC.GetTotalAllocatedBytes(precise: true) - bytes),
                TimeSpan.FromTicks(Math.Min(least.Processor.Ticks, (Environment.CpuUsage.TotalTime - processor).Ticks))
            );
        }

        return least;
    }

    public void AssertLittle(string what) => Assert.True(Bytes < Most.Bytes && Processor < MostOnABadDay, $"{what}: {this}");

    /// <summary>The component-wise maximum.</summary>
    public Cost Or(Cost other) => new(Math.Max(Bytes, other.Bytes), TimeSpan.FromTicks(Math.Max(Processor.Ticks, other.Processor.Ticks)));

    public override string ToString() => $"{Bytes / 1024.0 / 1024:0.00} MiB, {Processor.TotalMilliseconds:0.0} ms";
}
