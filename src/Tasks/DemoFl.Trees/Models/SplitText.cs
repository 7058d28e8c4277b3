using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Formats splits for display.</summary>
internal static class SplitText
{
    private const int CategoriesShown = 3;

    /// <summary>The split condition. Rows that satisfy it go left.</summary>
    public static string Of(TreeSplit split, TreeInputs inputs)
    {
        string name = inputs.Features[split.Feature].Name;
        bool isOneSided = split.Right.IsEmpty
            ? split.Threshold == float.MinValue
            : split.Right.Length == inputs.Features[split.Feature].Levels;
        if (isOneSided && split.IsMissingLeft)
        {
            return $"{name} is missing";
        }

        if (split.Right.IsEmpty)
        {
            double origin = inputs.Origins[split.Feature];
            string shift = origin == 0 ? "" : $" {(origin > 0 ? '-' : '+')} {NumberText.Trimmed(Math.Abs(origin), 17)}";
            return $"{name}{shift} < {NumberText.Trimmed(split.Threshold, 5)}";
        }

        string[] levels = [.. split.Right.Take(CategoriesShown).Select(category => inputs.LevelOf(split.Feature, category))];
        string more = split.Right.Length > levels.Length ? $" or {split.Right.Length - levels.Length} more" : "";
        return $"{name} is not {string.Join(" or ", levels)}{more}";
    }
}
