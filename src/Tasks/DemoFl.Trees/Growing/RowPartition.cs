using System.Collections.Immutable;

namespace DemoFl.Trees;

/// <summary>Assignment of rows to the nodes of a growing tree.</summary>
/// <param name="bins">The rows.</param>
/// <param name="spare">Scratch space for one index per row, which the partitions of one thread may share.</param>
internal sealed class RowPartition(BinnedRows bins, int[] spare)
{
    private readonly int[] _rows = new int[spare.Length];

    // Row range per node; null until the node's parent is partitioned.
    private Range?[] _ranges = [];

    /// <summary>Row indices of a node.</summary>
    public ReadOnlySpan<int> this[int index] => _ranges[index] is { } range ? _rows.AsSpan(range) : [];

    /// <summary>Starts a tree with these rows at its root.</summary>
    public void Reset(ReadOnlySpan<int> rows)
    {
        rows.CopyTo(_rows);
        _ranges = [0..rows.Length];
    }

    /// <summary>Applies the splits added since the last call. Children follow their parents, so one pass covers several levels.</summary>
    public void Follow(ImmutableArray<TreeNode> tree, TreeProgress progress)
    {
        Array.Resize(ref _ranges, tree.Length);
        for (int node = 0; node < tree.Length; node++)
        {
            if (tree[node] is { Split: { } split, Left: var left } && _ranges[left] is null && _ranges[node] is { } range)
            {
                int middle = range.Start.Value + bins.Divide(_rows.AsSpan(range), spare, split, progress.BinsOf(split.Feature) - 1);
                _ranges[left] = range.Start..middle;
                _ranges[left + 1] = middle..range.End;
            }
        }
    }
}
