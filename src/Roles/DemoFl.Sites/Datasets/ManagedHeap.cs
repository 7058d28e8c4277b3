using DemoFl.Learning;

namespace DemoFl.Sites;

/// <summary>Compacts the heap after a dataset has been read, unless that would pause other hosts or a program that embeds them.</summary>
internal static class ManagedHeap
{
    public static void Compact()
    {
        if (CommandContext.Current.OwnsProcess)
        {
            Datasets.ReturnMemory();
        }
    }
}
