using System.Collections.Immutable;

namespace DemoFl.Analytics;

/// <summary>A non-intercept column of the design matrix X: a numeric value, or an indicator of one or more categories.</summary>
/// <param name="Term">The model term that it encodes.</param>
/// <param name="Levels">The category indices; empty for a numeric column.</param>
/// <param name="Name">The display name, such as <c>age</c> or <c>pain=typical</c>.</param>
internal sealed record RegressionColumn(RegressionTerm Term, ImmutableArray<int> Levels, string Name)
{
    /// <summary>The name of the merged rare categories, in parentheses to distinguish it from a real category.</summary>
    public const string Others = "(other)";

    /// <summary>Treatment coding: one column per frequent category except the first, then one for the merged rare categories.</summary>
    public static IEnumerable<RegressionColumn> Of(RegressionTerm term, RegressionLevels levels)
    {
        var columns = levels.Open.Skip(1).Select(level => new RegressionColumn(term, [level], $"{term.Name}={term.Levels[level]}"));
        return levels.Others.IsEmpty || levels.Open.IsEmpty
            ? columns
            : columns.Append(new RegressionColumn(term, levels.Others, $"{term.Name}={Others}"));
    }
}
