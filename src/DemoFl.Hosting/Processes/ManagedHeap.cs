using DemoFl.Learning;

namespace DemoFl.Hosting.Processes;

/// <summary>Compacts the heap after a dataset has been read, unless that would pause other hosts or a program that embeds them.</summary>
internal static class ManagedHeap
{
    private static readonly AsyncLocal<bool> IsShared = new();

    /// <summary>Applies to the current call, and to the tasks that it starts.</summary>
    public static void LeaveAlone() => IsShared.Value = true;

    public static void Compact()
    {
        if (!IsShared.Value)
        {
            Datasets.ReturnMemory();
        }
    }
}
