using System.Collections.Immutable;

namespace DemoFl.Trees;

/// <summary>A partly grown tree that awaits the splits of its next level. Immutable.</summary>
/// <param name="Nodes">All nodes so far.</param>
/// <param name="Open">Nodes that may still be split, ascending; siblings are adjacent.</param>
/// <param name="Measured">
/// Open nodes whose histograms are aggregated: the smaller of two siblings. The other follows by subtraction.
/// </param>
/// <param name="Depth">Depth of the open nodes.</param>
internal sealed record GrowingTree(ImmutableArray<TreeNode> Nodes, ImmutableArray<int> Open, ImmutableArray<int> Measured, int Depth)
{
    /// <summary>One root-only tree per output.</summary>
    public static ImmutableArray<GrowingTree> Seeds(int outputs) =>
        [.. Enumerable.Repeat(new GrowingTree([new TreeNode(0, 0)], [0], [0], 0), outputs)];

    /// <summary>Applies one level's decisions.</summary>
    /// <param name="root">The root's weight and cover at depth 0; otherwise null.</param>
    /// <param name="decisions">One per open node; null keeps it a leaf.</param>
    /// <param name="depth">Maximum depth.</param>
    public GrowingTree After(TreeNode? root, ReadOnlySpan<SplitDecision?> decisions, int depth)
    {
        var nodes = Nodes.ToBuilder();
        var open = ImmutableArray.CreateBuilder<int>();
        var measured = ImmutableArray.CreateBuilder<int>();
        nodes[0] = root ?? nodes[0];
        for (int i = 0; i < decisions.Length; i++)
        {
            if (decisions[i] is { } decision)
            {
                int left = nodes.Count;
                nodes[Open[i]] = nodes[Open[i]] with { Split = decision.Split, Left = left };
                nodes.AddRange(decision.Left, decision.Right);
                if (Depth + 1 < depth)
                {
                    open.AddRange(left, left + 1);
                    measured.Add(decision.MeasuresLeft ? left : left + 1);
                }
            }
        }

        return new GrowingTree(nodes.ToImmutable(), open.ToImmutable(), measured.ToImmutable(), Depth + 1);
    }
}

/// <summary>The chosen split of an open node.</summary>
/// <param name="Split">The split condition.</param>
/// <param name="Left">The left child.</param>
/// <param name="Right">The right child.</param>
/// <param name="MeasuresLeft">Whether the left child's histogram is aggregated next, rather than the right's.</param>
internal sealed record SplitDecision(TreeSplit Split, TreeNode Left, TreeNode Right, bool MeasuresLeft)
{
    /// <summary>Totals that the measured child must have if the data is unchanged. Never logged.</summary>
    public Sums Expected { get; init; }
}
