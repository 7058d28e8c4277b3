using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Outcomes and event indicators: two categories, of which the second is the event, or the numbers 0 and 1.</summary>
internal static class BinaryOutcome
{
    public static bool IsOne(RowExpression outcome) =>
        outcome.Levels.Length == 2 || outcome.Column is { Type: FieldType.Integer, Minimum: 0, Maximum: 1 };

    /// <exception cref="ExpressionException">The type rules out a binary outcome.</exception>
    public static RowExpression Require(RowExpression outcome)
    {
        if (IsOne(outcome) || outcome.IsNumeric)
        {
            return outcome;
        }

        string remedy = outcome is { Column: not null, Levels: [var only] }
            ? $"the schema lists only '{only}', so add the other sites' categories with `demofl data describe --with`"
            : "compare it with the value that is the event";
        throw new ExpressionException(outcome.Name, $"the outcome must be yes or no; {remedy}");
    }

    public static string EventOf(RowExpression outcome) => $"{outcome.Name} = {(outcome.HasLevels ? outcome.Levels[1] : "1")}";

    /// <summary>The outcome with its event second. Warns of any <see cref="DoubtAbout"/> it that has not refused the job.</summary>
    /// <param name="study">The question.</param>
    /// <param name="outcome">The outcome as the schema orders it.</param>
    /// <param name="followsWords">
    /// Whether clear words overrule the order. A model of survival is as valid as one of death; a curve is not.
    /// </param>
    public static RowExpression Oriented(Study study, RowExpression outcome, bool followsWords)
    {
        if (DoubtAbout(outcome, study.Analysis.Schema, study.Labels, followsWords) is { } doubt)
        {
            study.Diagnostics.Add(doubt);
        }

        bool isListedFirst = outcome is { Column: not null, Type: FieldType.Category } && study.Labels.NotesOf(outcome)?.Event == 0;
        return followsWords && isListedFirst && outcome.Levels is [var first, var second]
            ? RareCategories.Recode(outcome, level => 1 - level, [second, first])
            : outcome;
    }

    /// <summary>The finding that only the order of a column's two categories makes the second the event; otherwise null.</summary>
    public static Diagnostic? DoubtAbout(RowExpression outcome, TableSchema schema, StudyLabels labels, bool followsWords)
    {
        if (outcome is not { Column: { } column, Levels: [var first, var second] } || labels.NotesOf(outcome) is not { } notes)
        {
            return null;
        }

        bool isCategory = outcome.Type == FieldType.Category;

        // Codes such as 1 and 2 are a scale, but do not say which is the event.
        bool isScale = notes.IsOrdered && !first.Concat(second).All(char.IsAsciiDigit);

        // A drafted schema asks which category of its target is the event.
        bool isAnswered = !followsWords && outcome.Fields.Min == schema.Target && string.IsNullOrWhiteSpace(column.Question);
        bool isUnclear = notes.Event switch
        {
            null => isCategory && !isScale && !isAnswered,
            0 when followsWords => !isCategory,
            0 => isCategory && !notes.IsOrdered,
            _ => false,
        };
        string text =
            $"The event is {EventOf(outcome)}, only because the schema lists it second. "
            + $"Write {outcome.Name} == \"{first}\" or {outcome.Name} == \"{second}\" to say which you mean.";
        return isUnclear ? StudyCodes.EventAssumed.Of(outcome.Name, text) : null;
    }

    /// <exception cref="NoAnswerException">A value is neither 0 nor 1.</exception>
    public static double[] ValuesOf(StudyRows rows, RowExpression outcome)
    {
        double[] values = rows[outcome];
        return rows.Prepared("binary", [values], () => Array.TrueForAll(values, y => y is 0 or 1))
            ? values
            : throw new NoAnswerException($"'{outcome.Name}' has values other than 0 and 1; compare it with the value that is the event");
    }
}
