using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// Committed state of a tree run: the log, plus parent histograms for sibling subtraction. The histograms are not persisted, so a restarted
/// coordinator requests both children.
/// </summary>
internal sealed class TreeState(AppendedBytes log, TreeProgress progress, ParentSums[]? parents) : SubjectState(log.Bytes)
{
    public AppendedBytes Log => log;

    public TreeProgress Progress => progress;

    /// <summary>Parent histogram per measured node; empty for roots, null if lost.</summary>
    public ParentSums[]? Parents => parents;

    /// <summary>The count of the parties with held-out rows, or null. A restarted coordinator counts them again.</summary>
    public ContributorCount? Contributors { get; init; }

    /// <summary>Returns the state itself if it is already parsed, and parses it otherwise.</summary>
    /// <exception cref="InvalidDataException">The state is not of a tree run.</exception>
    public static TreeState Of(SubjectState state)
    {
        if (state is TreeState known)
        {
            return known;
        }

        var progress = TreeProgress.Read(state.Content);
        bool hasParents = progress.Stage == TreeStage.Level && progress.Growing.Any(tree => tree.Depth > 0);
        return new TreeState(AppendedBytes.CopyOf(state.Content.Span), progress, hasParents ? null : []);
    }
}

/// <summary>The coordinator's cached sums of a split node.</summary>
/// <param name="Pairs">The node's histogram.</param>
/// <param name="Measured">Expected totals of the child that is aggregated next.</param>
internal sealed record ParentSums(ArraySegment<long> Pairs, Sums Measured);
