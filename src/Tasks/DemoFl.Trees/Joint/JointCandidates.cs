using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>
/// Split candidates, the same for every node: each bin edge of a numeric feature and each single category of a categorical one, with both
/// default directions for missing values. Missing against present is a candidate too: by an edge below all numbers, or by the
/// bin after the last category, which stands for all of them.
/// </summary>
internal sealed class JointCandidates
{
    private readonly (int Offset, int Parts, bool HasLevels)[] _columns;
    private readonly int _width;
    private readonly Dictionary<JointSplit, int> _numbers;

    /// <param name="columns">
    /// Per feature: histogram offset, bin count including the final missing bin, and whether it is categorical.
    /// </param>
    public JointCandidates(IReadOnlyList<(int Offset, int Parts, bool HasLevels)> columns)
    {
        _columns = [.. columns];
        _width = columns.Sum(c => c.Parts);
        List<JointSplit> splits = [];
        foreach (var (index, column) in _columns.Index())
        {
            int first = column.HasLevels ? 0 : 1;
            int end = column.HasLevels ? column.Parts : column.Parts - 1;
            for (int bin = first; bin < end; bin++)
            {
                splits.Add(new JointSplit(index, bin, IsMissingLeft: false));
                splits.Add(new JointSplit(index, bin, IsMissingLeft: true));
            }
        }

        All = splits;
        _numbers = All.Index().ToDictionary(split => split.Item, split => split.Index);
    }

    /// <summary>All candidates. Ties go to the earlier one.</summary>
    public IReadOnlyList<JointSplit> All { get; }

    /// <summary>Index of a candidate.</summary>
    public int NumberOf(JointSplit split) => _numbers[split];

    /// <summary>Node totals, summed over the first feature's bins.</summary>
    public Int192[] Totals(Int192[] cells)
    {
        var totals = new Int192[cells.Length / _width];
        for (int node = 0; node < totals.Length; node++)
        {
            for (int bin = 0; bin < _columns[0].Parts; bin++)
            {
                totals[node] += cells[(node * _width) + bin];
            }
        }

        return totals;
    }

    /// <summary>Left-child sums for each node and candidate.</summary>
    public Int192[] Lefts(Int192[] cells)
    {
        var lefts = new Int192[cells.Length / _width * All.Count];
        int at = 0;
        for (int node = 0; node < cells.Length; node += _width)
        {
            foreach (var (offset, bins, hasLevels) in _columns)
            {
                var column = cells.AsSpan(node + offset, bins);
                var missing = column[^1];
                var below = Int192.Zero;
                for (int bin = 0; hasLevels && bin < bins - 1; bin++)
                {
                    below += column[bin];
                }

                for (int bin = hasLevels ? 0 : 1; bin < bins - 1; bin++)
                {
                    below += hasLevels ? Int192.Zero : column[bin - 1];
                    lefts[at++] = hasLevels ? below - column[bin] : below;
                    lefts[at] = lefts[at - 1] + missing;
                    at++;
                }

                if (hasLevels)
                {
                    lefts[at + 1] = missing;
                    at += 2;
                }
            }
        }

        return lefts;
    }

    /// <summary>Right-child counts without the missing values of categorical features, which leaves the category's own rows.</summary>
    public SharedNumbers WithoutMissingCategories(SharedNumbers rights)
    {
        int[] sources = new int[rights.Count];
        for (int i = 0; i < sources.Length; i++)
        {
            // The odd candidate of each pair sends missing values left.
            var split = All[i % All.Count];
            sources[i] = _columns[split.Column].HasLevels ? i | 1 : i;
        }

        return rights.At(sources);
    }

    /// <summary>Repeats each node total once per candidate.</summary>
    public Int192[] Repeat(Int192[] totals) => [.. totals.SelectMany(t => Enumerable.Repeat(t, All.Count))];
}

/// <summary>A split as it is revealed.</summary>
/// <param name="Column">Index among the sampled features.</param>
/// <param name="Part">The first bin that goes right, or the single category that does; the number of categories for all.</param>
/// <param name="IsMissingLeft">Default direction for missing values.</param>
internal sealed record JointSplit(int Column, int Part, bool IsMissingLeft);
