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
        var nodes = model.Trees.SelectMany(tree => tree);
        var splits = nodes.Select(node => node.Split).OfType<TreeSplit>();
        List<FeatureImportance> features = [];
        foreach (var ofFeature in splits.GroupBy(split => split.Feature))
        {
            string name = model.Inputs.Features[ofFeature.Key].Name;
            double gain = ofFeature.Sum(split => (double)split.Gain);
            features.Add(new FeatureImportance(name, gain, ofFeature.Count()));
        }

        return [.. features.OrderByDescending(feature => feature.Gain).ThenBy(feature => feature.Name, StringComparer.Ordinal)];
    }
}
