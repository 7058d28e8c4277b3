namespace DemoFl.Hosting.Output;

/// <summary>Reports when a peer becomes unreachable and when all are reachable. Silent while peers are still connecting.</summary>
/// <param name="others">Number of other peers.</param>
internal sealed class ReachabilityLines(int others)
{
    private IReadOnlyList<string> _reached = [];

    /// <summary>The number of other peers, which a cluster can change.</summary>
    public int Others { get; set; } = others;

    /// <summary>Updates the reachable peers and returns a line to print, or null.</summary>
    public string? Changed(IReadOnlyList<string> reached)
    {
        string[] lost = [.. _reached.Except(reached)];
        _reached = reached;
        if (lost.Length > 0)
        {
            return $"{string.Join(", ", lost)} cannot be reached; {reached.Count} of {Others} can";
        }

        return reached.Count == Others ? $"all {Others} others are reachable" : null;
    }
}
