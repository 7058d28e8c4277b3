using System.Collections.Immutable;
using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>
/// One tree level on secret-shared histograms. Parties submit gradient, Hessian and row count per bin for all open nodes. Leaders reveal
/// three integers per node: 0 and the weight for a leaf; otherwise the 1-based candidate index and, on the last level, both children's
/// weights.
/// </summary>
internal static class JointLevel
{
    /// <summary>Revealed integers per node.</summary>
    public const int Width = 3;

    /// <summary>Resolution of leaf weights: 2^-14.</summary>
    public const double Unit = 1.0 / (1 << 14);

    public static int LengthOf(LevelLayout layout) => 3 * layout.Width * layout.Measured.Length;

    /// <summary>Rescales a party's histograms to the units of the three-party computation.</summary>
    public static long[] Answer(LevelSums sums, LevelLayout layout, TreeProgress trees, JointUnits to)
    {
        var from = trees.Units!;
        var scale = JointScale.Of(trees);
        int cells = layout.Width * layout.Measured.Length;
        long[] answer = new long[3 * cells];
        for (int node = 0; node < sums.Histograms.Length; node++)
        {
            for (int cell = 0; cell < layout.Width; cell++)
            {
                long gradient = sums.Histograms[node][2 * cell];
                long packed = sums.Histograms[node][(2 * cell) + 1];
                int at = (node * layout.Width) + cell;
                answer[at] = (long)Math.Round(from.GradientOf(gradient) / scale.Gradient * (1L << to.GradientBits));
                answer[cells + at] = to.OfHessian(from.HessianOf(packed) / scale.Hessian);
                answer[(2 * cells) + at] = from.RowsOf(packed);
            }
        }

        return answer;
    }

    /// <summary>Runs one leader's side of the computation and returns the revealed decisions.</summary>
    public static async Task<long[]> ConcludeAsync(JointProgress progress, ReplicatedParty leader, long[] shares)
    {
        var (layout, candidates, units) = progress.Level();
        var settings = JointScale.Of(progress.Trees!).Apply(progress.Settings);
        int cells = shares.Length / 3;
        var narrow = await leader.ShareAsync(shares);
        int[] all = [.. Enumerable.Range(0, shares.Length)];
        var wide = await Signs.WidenAsync(leader, narrow.At(all.AsSpan(0, 2 * cells)));
        var gradients = wide.At(all.AsSpan(0, cells));
        var hessians = wide.At(all.AsSpan(cells, cells));
        var rows = narrow.At(all.AsSpan(2 * cells));
        var sums = new JointSums(gradients, hessians, rows);
        var splits = await new JointSearch(leader, candidates, units, settings).BestAsync(sums);

        // Compute weights for the nodes that become leaves.
        var totals = sums.Each(candidates.Totals);
        var lefts = sums.Each(candidates.Lefts);
        bool isLast = progress.Trees!.Growing[0].Depth + 1 == settings.Depth;
        var leaves = new List<(int Place, int Number, JointSums Sums)>();
        for (int node = 0; node < splits.Length; node++)
        {
            if (splits[node] is null)
            {
                leaves.Add((node, 1, totals.At(node)));
            }
            else if (isLast)
            {
                var left = lefts.At((node * candidates.All.Count) + candidates.NumberOf(splits[node]!));
                leaves.AddRange([(node, 1, left), (node, 2, totals.At(node) - left)]);
            }
        }

        long[] decisions = new long[Width * splits.Length];
        for (int node = 0; node < splits.Length; node++)
        {
            decisions[Width * node] = splits[node] is { } split ? candidates.NumberOf(split) + 1 : 0;
        }

        if (leaves.Count > 0)
        {
            // A leaf with too few rows keeps the weight 0. No split has checked a root, and rows may have changed since the last level.
            var spare = leader.Plus(Joined(leaves.Select(l => l.Sums.Rows)), -(long)settings.MinRows);
            var isSmall = await RevealedBits.OfSignsAsync(leader, spare, Signs.WidthFor(long.MaxValue));
            leaves = [.. leaves.Where((_, i) => !isSmall[i])];
        }

        if (leaves.Count > 0)
        {
            double[] values = await new JointLeaves(leader, units, settings).ValuesAsync(
                Joined(leaves.Select(l => l.Sums.Gradients)),
                Joined(leaves.Select(l => l.Sums.Hessians))
            );
            foreach (var ((node, number, _), value) in leaves.Zip(values))
            {
                decisions[(Width * node) + number] = (long)Math.Round(value / Unit);
            }
        }

        return decisions;
    }

    /// <summary>Number of revealed integers for the current level.</summary>
    public static int DecisionsOf(TreeProgress progress) => Width * progress.Growing.Sum(tree => tree.Open.Length);

    /// <summary>Applies the leaders' decisions to the growing trees.</summary>
    /// <exception cref="InvalidDataException">The decisions do not match the open nodes.</exception>
    public static ImmutableArray<GrowingTree> Grown(TreeProgress progress, LevelLayout layout, JointCandidates candidates, long[] decisions)
    {
        if (decisions.Length != DecisionsOf(progress))
        {
            throw new InvalidDataException(
                $"There are {DecisionsOf(progress) / Width} open tree nodes, which does not match the {decisions.Length} decision values."
            );
        }

        var grown = ImmutableArray.CreateBuilder<GrowingTree>();
        int at = 0;
        foreach (var tree in progress.Growing)
        {
            int length = Width * tree.Open.Length;
            grown.Add(Grown(tree, progress, layout, candidates, decisions.AsSpan(at, length)));
            at += length;
        }

        return grown.ToImmutable();
    }

    private static GrowingTree Grown(
        GrowingTree tree,
        TreeProgress progress,
        LevelLayout layout,
        JointCandidates candidates,
        ReadOnlySpan<long> decisions
    )
    {
        double scale = progress.Settings.LearningRate * Unit * JointScale.Of(progress).Leaf;
        var nodes = tree.Nodes.ToBuilder();
        var open = ImmutableArray.CreateBuilder<int>();
        bool isLast = tree.Depth + 1 == progress.Settings.Depth;
        for (int i = 0; i < tree.Open.Length; i++)
        {
            long code = decisions[Width * i];
            long first = decisions[(Width * i) + 1];
            long second = decisions[(Width * i) + 2];
            if (code == 0)
            {
                nodes[tree.Open[i]] = Leaf(first);
                continue;
            }

            int left = nodes.Count;
            var chosen = candidates.All[checked((int)(code - 1))];
            nodes[tree.Open[i]] = nodes[tree.Open[i]] with { Split = SplitOf(chosen), Left = left };
            nodes.AddRange(isLast ? Leaf(first) : new TreeNode(0, 0), isLast ? Leaf(second) : new TreeNode(0, 0));
            if (!isLast)
            {
                open.AddRange(left, left + 1);
            }
        }

        return new GrowingTree(nodes.ToImmutable(), open.ToImmutable(), open.ToImmutable(), tree.Depth + 1);

        TreeNode Leaf(long value) => new((float)(value * scale), 0);

        TreeSplit SplitOf(JointSplit split)
        {
            int column = layout.Columns[split.Column];
            var known = new TreeSplit(column, split.IsMissingLeft, 0);
            int levels = progress.Features[column].Levels;
            return progress.Features[column].HasLevels
                ? known with
                {
                    Right = split.Part == levels ? [.. Enumerable.Range(0, levels)] : [split.Part],
                }
                : known with
                {
                    Bin = split.Part,
                    Threshold = progress.Cuts[column][split.Part - 1],
                };
        }
    }

    private static SharedNumbers Joined(IEnumerable<SharedNumbers> parts)
    {
        var all = parts.ToArray();
        return new SharedNumbers([.. all.SelectMany(p => p.Own)], [.. all.SelectMany(p => p.Next)]);
    }
}
