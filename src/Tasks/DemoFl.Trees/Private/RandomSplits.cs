using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// Draws a tree's splits from the job's seed, at no privacy cost. All nodes of a level share one split. Features take turns in a shuffled
/// order, so that none is missed by chance.
/// </summary>
internal static class RandomSplits
{
    /// <summary>A numeric feature has many useful thresholds, so it gets more turns than a categorical one.</summary>
    private const int NumericTurns = 3;

    /// <summary>One in this many splits of a numeric feature with missing values separates those from all others.</summary>
    private const int SplitsPerPresence = 4;

    /// <summary>One split per level of the next boosting round's trees.</summary>
    public static TreeSplit[] Of(PrivateProgress progress)
    {
        var inputs = progress.Columns.Inputs;
        var histograms = progress.Histograms;
        var settings = progress.Settings;
        int round = progress.Grown.Count;
        int[] turns = [.. inputs.Features.SelectMany((_, feature) => Enumerable.Repeat(feature, TurnsOf(feature)))];
        return [.. Enumerable.Range(round * settings.Depth, settings.Depth).Select(Split)];

        int TurnsOf(int feature) => histograms.ContainsKey(feature) ? NumericTurns : 1;

        TreeSplit Split(int number)
        {
            var order = new SplitMix64(Mixing.Of(Mixing.Of(settings.Seed) + (ulong)(number / turns.Length)));
            var random = new SplitMix64(Mixing.Of(Mixing.Of(~settings.Seed) + (ulong)number));
            var split = new TreeSplit(order.Draw(turns, turns.Length)[number % turns.Length], random.Below(2) == 0, 0);
            if (inputs.Features[split.Feature] is { HasLevels: true, Levels: var levels })
            {
                int[] categories = [.. Enumerable.Range(0, levels)];
                var drawn = random.Draw(categories, Math.Max(1, levels / 2));
                return split with { Right = [.. drawn.Order()] };
            }

            // A feature without a histogram is yes or no.
            double share = (random.Next() >> 11) / (double)(1L << 53);
            double threshold = histograms.GetValueOrDefault(split.Feature)?.Quantile(share) ?? 1;
            return progress.HasMissing(split.Feature) && random.Below(SplitsPerPresence) == 0
                ? split with
                {
                    Threshold = float.MinValue,
                    IsMissingLeft = true,
                }
                : split with
                {
                    Threshold = (float)(threshold - progress.Origins[split.Feature]),
                };
        }
    }

    /// <summary>The index of a row's leaf, counted from the left.</summary>
    public static int LeafOf(TreeSplit[] splits, ReadOnlySpan<float> row)
    {
        int leaf = 0;
        foreach (var split in splits)
        {
            float value = row[split.Feature];
            leaf = (2 * leaf) + ((float.IsNaN(value) ? split.IsMissingLeft : split.IsLeft(value)) ? 0 : 1);
        }

        return leaf;
    }
}
