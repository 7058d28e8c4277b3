using System.Collections.Immutable;

namespace DemoFl.Trees;

/// <summary>Importance of one feature in a model.</summary>
/// <param name="Name">The feature's name.</param>
/// <param name="Gain">Total loss reduction of its splits: XGBoost's total_gain.</param>
/// <param name="Splits">Number of its splits: XGBoost's weight.</param>
internal sealed record FeatureImportance(string Name, double Gain, int Splits)
{
    /// <summary>All features used in splits, by descending gain.</summary>
    public static ImmutableArray<FeatureImportance> Of(BoostedTrees model)
    {
        // A run computes this after every tree, so it only adds up, and collects no splits.
        var features = model.Inputs.Features;
        double[] gains = new double[features.Length];
        int[] splits = new int[features.Length];
        foreach (var tree in model.Trees)
        {
            foreach (var node in tree)
            {
                if (node.Split is { } split)
                {
                    gains[split.Feature] += split.Gain;
                    splits[split.Feature]++;
                }
            }
        }

        var all = features.Select((feature, index) => new FeatureImportance(feature.Name, gains[index], splits[index]));
        var used = all.Where(feature => feature.Splits > 0);
        return [.. used.OrderByDescending(feature => feature.Gain).ThenBy(feature => feature.Name, StringComparer.Ordinal)];
    }
}
