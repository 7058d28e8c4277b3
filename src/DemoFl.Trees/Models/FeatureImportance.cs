using System.Collections.Immutable;

namespace DemoFl.Trees;

/// <summary>Importance of one feature in a model.</summary>
/// <param name="Name">The feature's name.</param>
/// <param name="Gain">Total loss reduction of its splits: XGBoost's total_gain.</param>
/// <param name="Splits">Number of its splits: XGBoost's weight.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FeatureImportance(string Name, double Gain, int Splits)
{
    /// <summary>All features used in splits, by descending gain.</summary>
    public static ImmutableArray<FeatureImportance> Of(BoostedTrees model) =>
        [
            .. model
                .Trees.SelectMany(tree => tree)
                .Select(node => node.Split)
                .OfType<TreeSplit>()
                .GroupBy(split => split.Feature)
                .Select(splits => new FeatureImportance(
                    model.Inputs.Features[splits.Key].Name,
                    splits.Sum(s => (double)s.Gain),
                    splits.Count()
                ))
                .OrderByDescending(feature => feature.Gain)
                .ThenBy(feature => feature.Name, StringComparer.Ordinal),
        ];
}
