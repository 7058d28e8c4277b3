using DemoFl.Reporting;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>The limit on a process's heap: the machine's memory, 75 % of a container's, or <c>DOTNET_GCHeapHardLimit</c>.</summary>
/// <param name="Available">In bytes.</param>
internal sealed record MemoryLimit(long Available)
{
    /// <summary>The least heap for connections and buffers while a large vector is transferred.</summary>
    private const long LeastOverhead = 24_000_000;

    private const long AdvisedOverhead = 300_000_000;
    private const double HeapShareOfContainer = 0.75;

    public static MemoryLimit OfProcess => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Replaces the message of an <see cref="OutOfMemoryException"/>, for the process's operator.</summary>
    public static string Exhausted =>
        $"the process ran out of memory, of which it may use {Bytes.Show(OfProcess.Available)}. Raise its limit, or run a smaller job.";

    /// <summary>The cause and the remedy for a node's owner, without a full stop.</summary>
    public static string DatasetTooLarge =>
        $"the job's dataset does not fit into the {Bytes.Show(OfProcess.Available)} of memory that the node may use. "
        + "Raise its limit and restart it, or offer fewer rows or columns";

    public static bool Caused(Exception failure) => failure.GetBaseException() is OutOfMemoryException;

    /// <summary>A clause with the memory to provide, if a model cannot fit; otherwise null. It does not reveal the limit.</summary>
    /// <param name="parameters">The model's size.</param>
    /// <param name="copies">The number of copies that every round has on the heap.</param>
    public string? Shortage(int parameters, int copies)
    {
        long model = (long)parameters * sizeof(float);
        long least = (copies * model) + (LargeVectors.IsLarge(parameters) ? LeastOverhead : 0);
        double advised = (((copies + 1) * model) + AdvisedOverhead) / HeapShareOfContainer;
        return least > Available
            ? $"too little memory for a model of {Bytes.Show(model)}, which needs a limit of about {Bytes.Show(advised)} or more"
            : null;
    }
}
