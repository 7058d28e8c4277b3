using DemoFl.Coordinator.Vectors;
using DemoFl.Learning;
using DemoFl.Reporting;

namespace DemoFl.Coordinator.Checks;

/// <summary>Compares what a large model will need in the run folder with the free space, at the first round of a new run.</summary>
/// <param name="vectorMemory">The memory budget for uploads, in bytes.</param>
/// <param name="freeBytes">Measures the free space; null if it is unknown.</param>
internal sealed class DiskCheck(long vectorMemory, Func<long?> freeBytes)
{
    /// <summary>The checkpoints of the default retention, the best model, a closing sum, and the files that replace them.</summary>
    private const int StoredModels = 8;

    private bool _isDone;

    public string? Check(RoundOrder order)
    {
        if (_isDone || !order.HasLargeUpdates())
        {
            return null;
        }

        _isDone = true;
        long needed = ((long)StoredModels * order.Length * sizeof(float)) + SpilledBytes(order);
        return freeBytes() is { } free && free < needed
            ? $"the run may need {Bytes.Show(needed)} in the server's folder, where {Bytes.Show(free)} are free. "
                + "Free some space there, or use a --folder on a larger disk"
            : null;
    }

    private long SpilledBytes(RoundOrder order)
    {
        long inMemory = Math.Min(vectorMemory, VectorMemory.AllowanceOf(order, vectorMemory)) / order.LongByteLength;
        return order.Delivery.ToLeaders ? 0 : Math.Max(0, order.Participants.Length - inMemory) * order.LongByteLength;
    }
}
