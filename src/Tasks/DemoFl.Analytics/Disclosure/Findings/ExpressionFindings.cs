using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Looks inside expressions, as the linear test does not. The mean of <c>a + (b == 51) * c</c> can give one person's c, and so can the
/// number of rows with <c>b != 51 or c</c>, even if that is all of them.
/// </summary>
/// <param name="name">The question's name.</param>
/// <param name="study">The question.</param>
/// <param name="table">The snapshot that it reads.</param>
internal sealed class ExpressionFindings(string name, Study study, OwnerTable table)
{
    /// <summary>A column with at most this many different values is taken to code categories.</summary>
    private const int MaxCodes = 10;

    /// <summary>An expression's key spells out its parts, also those of derived columns.</summary>
    public static IEnumerable<RowExpression> ConditionsIn(RowExpression whole, ExpressionScope scope) =>
        scope.Conditions.Where(part => part.Fields.IsSubsetOf(whole.Fields) && whole.Key.Contains(part.Key, StringComparison.Ordinal));

    public static bool AreCodes(double[] values) => !values.Distinct().Skip(MaxCodes).Any();

    /// <param name="used">The question's rows.</param>
    public IEnumerable<DisclosureFinding> Find(int[] used)
    {
        var variables = study.Analysis.Variables.Concat(study.Cohort.Required).Where(v => v is { Column: null, Fields.IsEmpty: false });
        var mixed = AnalystChoices.ConjunctsOf(study.Analysis.Scope, study.State.Question.Where).Where(part => part.Fields.Count > 1);
        var findings = variables.Concat(mixed).DistinctBy(whole => whole.Key).SelectMany(whole => Within(whole, used));
        if (study.Cohort.Filter is not { } filter)
        {
            return findings;
        }

        int kept = DisclosurePreview.CountPersons(table, used);
        bool keepsFew = kept > 1 && kept < study.MinRows;
        return keepsFew ? findings.Append(About(FindingKind.RareCondition, filter, kept)) : findings;
    }

    private IEnumerable<DisclosureFinding> Within(RowExpression whole, int[] used)
    {
        // A score weights each row's outcome, so a formula of one column is enough to encode several outcomes in a total.
        if (whole.Fields.Count > 1 || (study.Analysis is ValidationAnalysis validation && validation.IsWrittenScore(whole)))
        {
            yield return About(FindingKind.CombinedColumns, whole, persons: 0);
        }

        if (!whole.HasLevels && DominantRowOf(whole, used) is { } dominant)
        {
            yield return About(FindingKind.RareValue, whole, persons: 1, dominant);
        }

        foreach (var condition in ConditionsIn(whole, study.Analysis.Scope))
        {
            foreach (var rows in table.All.GroupBy(ReaderOf(condition)).Where(rows => !double.IsNaN(rows.Key)))
            {
                int persons = DisclosurePreview.CountPersons(table, rows);
                if (persons == 1)
                {
                    var kind = IsAimed(whole, condition, rows.First()) ? FindingKind.PersonalCondition : FindingKind.RareValue;
                    yield return About(kind, condition, persons, rows.First());
                }
                else if (persons < study.MinRows)
                {
                    yield return About(FindingKind.RareCondition, condition, persons);
                }
            }
        }
    }

    /// <summary>Ordinary studies also meet one person: in a category, in a composite outcome, or above a column's cap.</summary>
    private bool IsAimed(RowExpression whole, RowExpression condition, int row)
    {
        bool isOfCategories = condition.Fields.All(field => AreCodes(table[field]));
        if (whole.Key == condition.Key || (whole.HasLevels && isOfCategories))
        {
            return false;
        }

        double[] values = table[whole.Fields[0]];
        double own = values[row];
        bool isLargest = !Array.Exists(values, value => value > own);
        bool isExtreme = isLargest || !Array.Exists(values, value => value < own);
        return whole.Fields.Count > 1 || !(isOfCategories || isExtreme);
    }

    /// <summary>The row that has nearly all of a number's variance, or null.</summary>
    private int? DominantRowOf(RowExpression number, int[] used)
    {
        double[] values = [.. used.Select(ReaderOf(number))];
        double mean = values.Where(double.IsFinite).DefaultIfEmpty().Average();
        double[] squares = Array.ConvertAll(values, value => double.IsNaN(value) ? 0 : (value - mean) * (value - mean));
        double limit = Projection.MaxLeverage * squares.Sum();
        return Array.FindIndex(squares, square => square > limit) is >= 0 and int index ? used[index] : null;
    }

    private Func<int, double> ReaderOf(RowExpression expression) => OwnerTable.ReaderOf(expression, field => table[field]);

    private DisclosureFinding About(FindingKind kind, RowExpression expression, int persons, params int[] rows) =>
        new(kind, [$"{expression.Source} in '{name}'"], [.. expression.Fields.Select(table.NameOf)], persons)
        {
            Rows = rows,
            Covers = [DisclosureKeys.Expression(kind, expression.Key, expression.Fields.Select(table.DigestOf), persons, rows)],
        };
}
