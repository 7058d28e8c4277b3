using System.Diagnostics;
using System.Text.Json;
using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Tables;

/// <summary>A process that loads one table, as a node does before it trains.</summary>
internal sealed class OwnerRole : IWorkerRole
{
    /// <param name="Spec">The table.</param>
    /// <param name="Schema">The shared schema, or null.</param>
    public sealed record Order(string Spec, string? Schema);

    /// <param name="CpuSeconds">CPU time for loading.</param>
    /// <param name="PeakBytes">Peak memory of the process.</param>
    public sealed record Loaded(double CpuSeconds, long PeakBytes);

    public Task<object>? Answer(string question, JsonElement about) =>
        question == "load" ? Task.FromResult<object>(Load(about.Deserialize<Order>()!)) : null;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static Loaded Load(Order order)
    {
        var before = Environment.CpuUsage.TotalTime;
        var table = order.Schema is null
            ? Datasets.Load(order.Spec)
            : Datasets.Load(order.Spec, TableTask.Read(order.Schema), DatasetLimits.None);
        var taken = Environment.CpuUsage.TotalTime - before;
        GC.KeepAlive(table);
        using var process = Process.GetCurrentProcess();
        return new Loaded(taken.TotalSeconds, process.PeakWorkingSet64);
    }
}
