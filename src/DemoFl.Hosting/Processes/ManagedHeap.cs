using DemoFl.Learning;

namespace DemoFl.Hosting.Processes;

/// <summary>Compacts the heap after a dataset has been read, unless that would pause other hosts or a program that embeds them.</summary>
internal static class ManagedHeap
{
    private static readonly AsyncLocal<bool> IsOwn = new();

    /// <summary>Says that the process runs nothing but the current call, and the tasks that it starts.</summary>
    public static void Claim() => IsOwn.Value = true;

    /// <summary>Applies to the current call, and to the tasks that it starts.</summary>
    public static void LeaveAlone() => IsOwn.Value = false;

    public static void Compact()
    {
        if (IsOwn.Value)
        {
            Datasets.ReturnMemory();
        }
    }
}
