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
    public static RowExpression Require(RowExpression outcome) =>
        IsOne(outcome) || outcome.IsNumeric
            ? outcome
            : throw new ExpressionException(outcome.Name, "the outcome must be yes or no; compare it with the value that is the event");

    public static string EventOf(RowExpression outcome) => $"{outcome.Name} = {(outcome.HasLevels ? outcome.Levels[1] : "1")}";

    /// <exception cref="NoAnswerException">A value is neither 0 nor 1.</exception>
    public static double[] ValuesOf(StudyRows rows, RowExpression outcome) =>
        Array.TrueForAll(rows[outcome], y => y is 0 or 1)
            ? rows[outcome]
            : throw new NoAnswerException($"'{outcome.Name}' has values other than 0 and 1; compare it with the value that is the event");
}
