using DemoFl.Analytics.Disclosure;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The values that a variable must have in every row of a question. A site with another one refuses to answer.</summary>
/// <param name="Variable">The variable.</param>
/// <param name="Low">Its least value.</param>
/// <param name="High">Its largest.</param>
internal sealed record ValueRule(RowExpression Variable, double Low, double High)
{
    /// <summary>An exact sum holds the squares of such values over any table.</summary>
    private const double LargestSummed = 1e20;

    public bool NeedsIntegers { get; init; }

    /// <summary>Whether a row that has the variable's columns must have a value.</summary>
    public bool NeedsValue { get; init; }

    public static ValueRule Summable(RowExpression variable) => new(variable, -LargestSummed, LargestSummed);

    public static ValueRule NonNegative(RowExpression variable) => new(variable, 0, LargestSummed);

    public static ValueRule Positive(RowExpression variable) => new(variable, double.Epsilon, LargestSummed);

    public static ValueRule Proportion(RowExpression variable) => new(variable, 0, 1);

    public static ValueRule Binary(RowExpression variable) => Proportion(variable) with { NeedsIntegers = true };

    public static ValueRule Count(RowExpression variable) => NonNegative(variable) with { NeedsIntegers = true };

    public static ValueRule Defined(RowExpression variable) => Summable(variable) with { NeedsValue = true };

    public bool Allows(PossibleValues possible)
    {
        bool isWithin = possible.Range is var (low, high) && low >= Low && high <= High;
        return isWithin && (possible.IsInteger || !NeedsIntegers) && (possible.IsDefined || !NeedsValue);
    }

    /// <summary>The same for the value of one row that has the variable's columns.</summary>
    public bool Allows(double value) =>
        double.IsNaN(value) ? !NeedsValue : Allows(new PossibleValues(new(value, value), double.IsInteger(value), IsDefined: true));
}
