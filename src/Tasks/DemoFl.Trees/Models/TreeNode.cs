using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace DemoFl.Trees;

/// <summary>A tree node; a leaf if it has no split. Immutable.</summary>
/// <param name="Value">Leaf weight, added to the margin of rows that end here.</param>
/// <param name="Cover">Hessian sum of the node's rows, rounded to hide small groups.</param>
internal sealed record TreeNode(float Value, float Cover)
{
    /// <summary>The split; null for a leaf.</summary>
    public TreeSplit? Split { get; init; }

    /// <summary>Index of the left child, which the right child follows; 0 for a leaf.</summary>
    public int Left { get; init; }
}

/// <summary>A split condition.</summary>
/// <param name="Feature">Feature index.</param>
/// <param name="IsMissingLeft">Default direction for missing values.</param>
/// <param name="Gain">Loss reduction.</param>
internal sealed record TreeSplit(int Feature, bool IsMissingLeft, float Gain)
{
    /// <summary>Numbers below this go left.</summary>
    public float Threshold { get; init; }

    /// <summary>Categories that go right, ascending; empty for a numeric split.</summary>
    public ImmutableArray<int> Right { get; init; } = [];

    /// <summary>The first bin that goes right. Used only in training.</summary>
    internal int Bin { get; init; }

    /// <summary>Whether a non-missing value goes left.</summary>
    public bool IsLeft(float value) => Right.IsEmpty ? value < Threshold : Right.BinarySearch((int)value) < 0;

    /// <summary>Whether a bin goes left. The last bin holds missing values.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal bool IsLeft(int bin, int missing)
    {
        if (bin == missing)
        {
            return IsMissingLeft;
        }

        return Right.IsEmpty ? bin < Bin : Right.BinarySearch(bin) < 0;
    }
}
