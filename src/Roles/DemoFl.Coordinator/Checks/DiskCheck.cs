using DemoFl.Coordinator.Vectors;
using DemoFl.Learning;
using DemoFl.Reporting;

namespace DemoFl.Coordinator.Checks;

/// <summary>Compares what a large model will need in the run folder with the free space, at the first round of a new run.</summary>
/// <param name="models">The run's <see cref="StoredModels"/>.</param>
/// <param name="vectorMemory">The memory budget for uploads, in bytes.</param>
/// <param name="freeBytes">Measures the free space; null if it is unknown.</param>
internal sealed class DiskCheck(long models, long vectorMemory, Func<long?> freeBytes)
{
    /// <summary>The best model, and the one that takes its place.</summary>
    private const int BestModels = 2;

    private bool _isDone;

    /// <summary>The peak size of a run's checkpoints, optimiser states and best models, in multiples of the model.</summary>
    public static long StoredModels(int? olderCheckpoints, int rounds, ServerMethod optimizer)
    {
        // Those that are kept, the newest, and the one being written.
        long checkpoints = Math.Min(olderCheckpoints ?? rounds, rounds) + 2L;
        return (checkpoints * (1 + Moments.PerParameter(optimizer))) + BestModels;
    }

    public Diagnostic? Check(RoundOrder order, LeaderSet? leaders = null)
    {
        if (_isDone || !order.HasLargeUpdates())
        {
            return null;
        }

        _isDone = true;
        long needed = (models * order.Length * sizeof(float)) + SpilledBytes(order, leaders);
        return freeBytes() is { } free && free < needed
            ? TrainingCodes.CoordinatorDiskLow.Of(
                $"the run may need {Bytes.Show(needed)} in the coordinator's run folder, where {Bytes.Show(free)} are free. "
                    + "Free some space there, lower --keep-checkpoints, or use a --folder on a larger disk"
            )
            : null;
    }

    private long SpilledBytes(RoundOrder order, LeaderSet? leaders)
    {
        long inMemory = Math.Min(vectorMemory, VectorMemory.AllowanceOf(order, vectorMemory)) / order.LongByteLength;
        var locking = order.LocksSums ? leaders?.Seats.Select(seat => seat.Holder) : null;
        int uploads = order.Participants.Union(locking ?? []).Count();
        return order.Delivery.ToLeaders ? 0 : Math.Max(0, uploads - inMemory) * order.LongByteLength;
    }
}
