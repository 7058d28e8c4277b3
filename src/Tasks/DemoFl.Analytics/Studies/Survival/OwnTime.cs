using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Refuses a covariate that reads when a row's follow-up ends. That is not known while the row is at risk, and gives large effects where
/// there are none. A column that only says when follow-up begins, such as the date of enrolment, is a covariate like any other.
/// </summary>
internal static class OwnTime
{
    private const double Tolerance = 1e-6;

    /// <summary>The larger increase also moves a time that is rounded to months or years.</summary>
    private static readonly double[] Increases = [1, 400];

    /// <exception cref="ExpressionException">A covariate reads such a column.</exception>
    public static void Refuse(Analysis analysis)
    {
        if (analysis.Survival is not { } outcome)
        {
            return;
        }

        int[] exits = ExitFieldsOf(analysis.Schema, outcome);
        var covariates = CovariatesOf(analysis).Concat(analysis.Propensity is { } weights ? CovariatesOf(weights.Model) : []);
        if (covariates.FirstOrDefault(covariate => covariate.Fields.Overlaps(exits)) is not { } own)
        {
            return;
        }

        string column = analysis.Schema.Fields[own.Fields.First(exits.Contains)].Name;
        throw new ExpressionException(
            own.Name,
            $"it reads '{column}', the outcome's own time, which is not known while a row is at risk, so it would find an effect where "
                + "there is none; leave it out. For an effect that changes over time, write a term such as tt(arm) in the task cox, and "
                + "set periods. For a covariate that changes, give each person a row for each interval, with Surv(start, time, event)"
        );
    }

    /// <summary>The variables that explain the outcome, or that divide the rows into curves or strata.</summary>
    public static IEnumerable<RowExpression> CovariatesOf(Analysis analysis) =>
        analysis switch
        {
            ModelAnalysis model => [.. model.Formula.Variables, .. model.Formula.Offsets, .. model.Strata?.Keys ?? []],
            SurvivalAnalysis curves => [.. curves.Compared, .. curves.TestStrata.Keys],
            ValidationAnalysis validation => validation.Covariates,
            _ => [],
        };

    /// <summary>The numbers and dates with which the length of follow-up grows.</summary>
    private static int[] ExitFieldsOf(TableSchema schema, SurvivalOutcome outcome)
    {
        double[][] rows = SyntheticRows.Of(schema, outcome.Time.Fields.Union(outcome.Start?.Fields ?? []));
        var numbers = outcome.Time.Fields.Where(field => !schema.Fields[field].HasLevels);
        return [.. numbers.Where(field => rows.Any(row => GrowsWith(field, row)))];

        bool GrowsWith(int field, double[] row) =>
            Increases.Any(increase => LengthOf(SyntheticRows.With(row, field, row[field] + increase)) > LengthOf(row) + Tolerance);

        double LengthOf(double[] row) => outcome.Time.Evaluate(row) - (outcome.Start?.Evaluate(row) ?? 0);
    }
}
