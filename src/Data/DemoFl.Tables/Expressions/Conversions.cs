using System.Globalization;

namespace DemoFl.Tables.Expressions;

/// <summary>R's conversions to a number. Those of a category depend on whether R would hold it as a factor or as a text.</summary>
internal static class Conversions
{
    /// <summary><c>as.numeric</c>. Yes and no are 1 and 0, and a date is its days since 1970.</summary>
    public static RowExpression AsNumber(Syntax call, RowExpression x) => x.Type == FieldType.Category ? OfCategory(call, x) : Unchanged(x);

    /// <summary><c>as.integer</c>, which drops a number's fraction.</summary>
    public static RowExpression AsInteger(Syntax call, RowExpression x)
    {
        bool isFactor = x.Type == FieldType.Category || x.Origin == LevelOrigin.Factor;
        var number = isFactor ? OfCategory(call, x) : x;
        return ExpressionOperators.Map(FieldType.Integer, number, Math.Truncate) with { Range = number.Range?.Map(Math.Truncate) };
    }

    /// <summary>The categories as numbers; null unless each is one.</summary>
    public static double[]? NumbersIn(RowExpression factor)
    {
        double?[] numbers = [.. factor.Levels.Select(Parse)];
        return numbers.Contains(null) ? null : Array.ConvertAll(numbers, number => number!.Value);
    }

    /// <summary>A constant that a number is compared with. As in R, it may stand in quotes.</summary>
    /// <exception cref="ExpressionException">It is no number.</exception>
    public static double NumberOf(ExpressionScope scope, Syntax constant, RowExpression compared) =>
        constant.Kind == SyntaxKind.Text
            ? Parse(constant.Value) ?? throw constant.Error($"'{compared.Name}' is a number, so its levels are numbers; add labels")
            : scope.Constant(constant);

    private static double? Parse(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number)
            ? number
            : null;

    private static RowExpression Unchanged(RowExpression x) =>
        ExpressionOperators.Map(FieldType.Number, x, value => value) with
        {
            Range = x.Range,
        };

    private static RowExpression OfCategory(Syntax call, RowExpression x)
    {
        Factors.RequirePositions(x, call);
        double[] positions = [.. Enumerable.Range(1, x.Levels.Length).Select(position => (double)position)];
        double[]? labels = NumbersIn(x);
        double[] values = x.Origin switch
        {
            LevelOrigin.Texts => labels ?? throw call.Error($"the texts {Factors.Listed(x)} are not all numbers; recode them with ifelse"),
            LevelOrigin.Range => throw call.Error(
                "a factor's number is its position among the values that occur in the pooled data; use the number itself, or list levels"
            ),
            LevelOrigin.Column when labels is not null && !labels.SequenceEqual(positions) => throw call.Error(
                "R gives the positions of a factor's levels, but the numbers of a text; write as.numeric(as.character(x)) for the "
                    + "numbers, or as.numeric(factor(x)) for the positions"
            ),
            _ => positions,
        };
        var number = ExpressionOperators.Map(FieldType.Number, x, level => values[(int)level]);
        return number with { Range = new NumberRange(values.Min(), values.Max()) };
    }
}
