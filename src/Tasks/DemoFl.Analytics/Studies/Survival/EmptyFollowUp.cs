using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Rows whose entry equals their exit. They are never at risk, and count as missing, as in R's <c>Surv</c>.</summary>
internal static class EmptyFollowUp
{
    /// <summary>
    /// A variable that is missing where entry and exit are equal up to rounding. It is an expression, because the linear test recomputes
    /// the rows of earlier questions from their texts.
    /// </summary>
    public static RowExpression Bind(ExpressionScope scope, Syntax entry, Syntax exit) =>
        scope.Bind(ExpressionParser.Parse($"log(abs(({exit.Source}) - ({entry.Source})) - 1e-12 * abs({entry.Source}))"));

    /// <summary>A site's count, with noise at level strict; 0 without delayed entry.</summary>
    public static long CountAt(Study study, StudyRows rows)
    {
        if (study.Analysis.Survival is not { Start: { } entry, Time: var exit, FollowUp: { } followUp })
        {
            return 0;
        }

        // A row whose entry or exit is undefined has a warning of its own.
        var ofKnownTimes = followUp with
        {
            Evaluate = row => double.IsNaN(entry.Evaluate(row) + exit.Evaluate(row)) ? 0 : followUp.Evaluate(row),
        };
        return rows.CountUndefined(ofKnownTimes, study.Cohort.Filter, withNoise: study.IsStrict, "without follow-up");
    }

    public static void Warn(Study study, long count)
    {
        if (count > 0 && study.Analysis.Survival is { Start: { } entry, Time: var exit })
        {
            study.Diagnostics.Add(
                StudyCodes.FollowUpEmpty.Of(
                    $"'{entry.Name}' equals '{exit.Name}' in {(study.IsStrict ? "about " : "")}{count:N0} {(count == 1 ? "row" : "rows")}. "
                        + "Such a row is never at risk, so it is left out and counts as missing. Correct the times, or filter it out."
                )
            );
        }
    }
}
