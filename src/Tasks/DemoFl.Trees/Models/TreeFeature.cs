namespace DemoFl.Trees;

/// <summary>A model feature: a numeric value or a category index. NaN means missing.</summary>
/// <param name="Name">Name for display and for exported models.</param>
/// <param name="Levels">Number of categories; 0 for a numeric feature.</param>
internal sealed record TreeFeature(string Name, int Levels)
{
    /// <summary>Whether the feature is categorical (unordered).</summary>
    public bool HasLevels => Levels > 0;
}
