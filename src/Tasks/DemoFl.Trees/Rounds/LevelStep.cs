using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Coordinator side of a level round: turns aggregated histograms into splits.</summary>
/// <param name="progress">The run's state.</param>
/// <param name="layout">The round's vector layout.</param>
/// <param name="parents">Parent histogram of each measured node; null if these were lost and all open nodes were aggregated.</param>
/// <param name="workers">Worker threads.</param>
/// <param name="arrays">Pool for spent histograms, including the parents'; null if the step must be repeatable.</param>
internal sealed class LevelStep(
    TreeProgress progress,
    LevelLayout layout,
    ParentSums[]? parents,
    Workers workers,
    HistogramPool? arrays = null
)
{
    /// <summary>Logs the decision for each open node and returns the histograms of the split nodes.</summary>
    public ParentSums[] Take(LevelSums sums, TreeLogWriter log)
    {
        if (layout.QualityLength > 0)
        {
            var quality = new TreeValidation(progress).Read(sums.Quality);
            log.Add(quality);
            if (layout.Measured.IsEmpty || (progress with { Qualities = progress.Qualities.Add(quality) }).IsStuck)
            {
                Array.ForEach(sums.Histograms, node => arrays?.Return(node));
                return [];
            }
        }

        var search = new SplitSearch(progress, layout);
        var next = new List<ParentSums>();
        var trees = new List<(TreeNode?, SplitDecision?[])>();

        // The next tree starts from roots, so the last level's histograms are not kept.
        bool isLast = progress.Growing[0].Depth + 1 == progress.Settings.Depth;
        foreach (var (output, tree) in progress.Growing.Index())
        {
            var all = AllOf(output, tree, sums, search);
            var root = tree.Depth == 0 ? search.Root(search.Total(all[0])) : null;
            var decisions = new SplitDecision?[all.Length];
            double CoverOf(int node) => root?.Cover ?? tree.Nodes[tree.Open[node]].Cover;
            workers.Do(all.Length, i => decisions[i] = search.Best(all[i], CoverOf(i)));
            trees.Add((root, decisions));
            for (int i = 0; i < all.Length; i++)
            {
                if (decisions[i] is { } decision && !isLast)
                {
                    next.Add(new ParentSums(all[i], decision.Expected));
                }
                else
                {
                    arrays?.Return(all[i]);
                }
            }
        }

        log.AddLevel(trees);
        return [.. next];
    }

    /// <summary>Histograms of all open nodes of a tree, using sibling subtraction.</summary>
    /// <exception cref="UnusableSumException">A party's rows have changed since the previous level.</exception>
    private ArraySegment<long>[] AllOf(int output, GrowingTree tree, LevelSums sums, SplitSearch search)
    {
        var all = new ArraySegment<long>[tree.Open.Length];
        ImmutableArray<(int Output, int Node)> measured = layout.Measured;
        for (int i = 0; i < measured.Length; i++)
        {
            if (measured[i].Output != output)
            {
                continue;
            }

            int at = tree.Open.IndexOf(measured[i].Node);
            all[at] = sums.Histograms[i];
            if (parents?.Length > 0)
            {
                var (parent, expected) = parents[i];
                if (search.Total(all[at]) != expected)
                {
                    throw new UnusableSumException("a party's dataset has changed since this tree began: its file was edited or replaced");
                }

                // Siblings are adjacent.
                all[at ^ 1] = arrays is null ? GC.AllocateUninitializedArray<long>(parent.Count) : parent;
                LevelSums.Subtract(parent, all[at], all[at ^ 1]);
            }
        }

        return all;
    }
}
