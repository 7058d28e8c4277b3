namespace DemoFl.Rounds;

/// <summary>
/// The prefixes of a model's name that put a layer before it, for which parties measure their columns. An owner's policy accepts the
/// model and the measuring separately.
/// </summary>
internal static class ModelPrefixes
{
    public const string Standardized = "standardized:";
    public const string Prepared = "prepared:";

    public static bool HasAny(string model) => Remove(model) != model;

    /// <summary>The model behind the layer.</summary>
    public static string Remove(string model)
    {
        if (model.StartsWith(Standardized, StringComparison.Ordinal))
        {
            return model[Standardized.Length..];
        }

        return model.StartsWith(Prepared, StringComparison.Ordinal) ? model[Prepared.Length..] : model;
    }
}
