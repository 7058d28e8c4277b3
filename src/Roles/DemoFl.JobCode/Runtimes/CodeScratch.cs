using DemoFl.Coordinator.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// A private folder for the rows that one process of a job's code gets, and for its unmasked results. At a node it lies in the state
/// folder, which the owner protects anyway. Disposal deletes it, and the node's next start deletes what a crash has left.
/// </summary>
internal sealed class CodeScratch : IDisposable
{
    private const string Root = "scratch";

    private readonly PartialFolder? _atNode;

    /// <param name="state">The node's state folder; null for the system's temporary folder, if the data is the user's own.</param>
    public CodeScratch(string? state)
    {
        if (state is null)
        {
            FullName = Directory.CreateTempSubdirectory("demofl.").FullName;
            return;
        }

        string parent = PrivateFolder.Create(Path.Combine(state, Root)).FullName;
        _atNode = new PartialFolder(Path.Combine(parent, "rows"));
        FullName = _atNode.Path;
    }

    public string FullName { get; }

    /// <summary>Deletes the folders of processes that were killed. Those of other nodes that share the state folder stay.</summary>
    public static void RemoveLeftovers(string state)
    {
        try
        {
            if (Directory.Exists(Path.Combine(state, Root)))
            {
                // A partial folder deletes its abandoned neighbours when it is made.
                new CodeScratch(state).Dispose();
            }
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The state folder cannot be written now. The next start of any code repeats this.
        }
    }

    public void Dispose()
    {
        CodeFolders.Remove(FullName);
        _atNode?.Dispose();
    }
}
