using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Looks inside computed columns, unlike the linear test: the mean of <c>a + (b == 51) * c</c> can give one person's c.</summary>
internal static class ExpressionFindings
{
    public static IEnumerable<DisclosureFinding> Of(string name, Study study, OwnerTable table)
    {
        var numbers = study
            .Analysis.Variables.Concat(study.Cohort.Required)
            .Where(variable => variable is { Column: null, HasLevels: false });
        foreach (var number in numbers.DistinctBy(variable => variable.Key).Where(variable => variable.Fields.Count > 1))
        {
            yield return About(FindingKind.CombinedColumns, number, persons: 0);
            foreach (var condition in study.Analysis.Scope.Conditions.Where(condition => condition.Fields.IsSubsetOf(number.Fields)))
            {
                if (IsPartOf(number, condition) && FewestIn(condition, table) is > 0 and int fewest && fewest < study.MinRows)
                {
                    yield return About(fewest == 1 ? FindingKind.PersonalCondition : FindingKind.RareCondition, condition, fewest);
                }
            }
        }

        DisclosureFinding About(FindingKind kind, RowExpression expression, int persons) =>
            new(kind, [$"{expression.Source} in '{name}'"], [.. expression.Fields.Select(table.NameOf)], persons);
    }

    /// <summary>An expression's key spells out its parts, also those of derived columns.</summary>
    public static bool IsPartOf(RowExpression whole, RowExpression part) => whole.Key.Contains(part.Key, StringComparison.Ordinal);

    /// <summary>The persons in the smallest category that has any.</summary>
    private static int FewestIn(RowExpression condition, OwnerTable table)
    {
        var categories = table.All.GroupBy(OwnerTable.ReaderOf(condition, field => table[field])).Where(rows => !double.IsNaN(rows.Key));
        return categories.Select(rows => DisclosurePreview.CountPersons(table, rows)).DefaultIfEmpty().Min();
    }
}
