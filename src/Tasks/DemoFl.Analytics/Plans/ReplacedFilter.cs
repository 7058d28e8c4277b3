using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Plans;

/// <summary>Notes a question whose own filter takes the place of the plan's, since it is easily meant to narrow it.</summary>
internal static class ReplacedFilter
{
    /// <summary>A note, unless the plan has no filter or the question repeats each of its conditions.</summary>
    /// <param name="plan">The plan, whose questions have only their resulting filters.</param>
    /// <param name="planned">The question.</param>
    /// <param name="common">The plan's own filter, or null.</param>
    public static Diagnostic[] NotesOn(StudyPlan plan, PlannedQuestion planned, string? common)
    {
        string? own = planned.Keys.Where;
        if (common is null || own == common || Repeats(Analysis.Of(plan.QuestionOf(planned)).Scope, own, common))
        {
            return [];
        }

        string text = own is null
            ? $"The question uses all rows, without the plan's filter '{common}'."
            : $"The question's filter replaces the plan's. To apply both, set its where to '({common}) and ({own})'.";
        return [StudyCodes.PlanFilterReplaced.Of(text)];
    }

    private static bool Repeats(ExpressionScope scope, string? own, string common)
    {
        try
        {
            return !KeysOf(common).Except(KeysOf(own)).Any();
        }
        catch (ExpressionException)
        {
            // A filter that every question replaces has never been checked.
            return false;
        }

        IEnumerable<string> KeysOf(string? filter) => AnalystChoices.ConjunctsOf(scope, filter).Select(condition => condition.Key);
    }
}
