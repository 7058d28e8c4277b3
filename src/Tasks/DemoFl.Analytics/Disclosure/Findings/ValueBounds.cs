using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The values that an expression can have. Its default is no knowledge.</summary>
/// <param name="Range">Its bounds, or null.</param>
/// <param name="IsInteger">Whether every value is an integer.</param>
/// <param name="IsDefined">Whether it has a value in every row that has its columns.</param>
internal readonly record struct PossibleValues(NumberRange? Range, bool IsInteger, bool IsDefined);

/// <summary>
/// Bounds expressions by interval arithmetic. It knows only a column's schema, sign and order of magnitude, so no constant in an expression
/// can make the result depend on one row's value.
/// </summary>
/// <param name="scope">The question's columns.</param>
/// <param name="valuesOf">The known values of a column.</param>
internal sealed class ValueBounds(ExpressionScope scope, Func<RowExpression, double[]> valuesOf)
{
    /// <summary>No logarithm of a double is larger, in any usual base.</summary>
    private const double LargestLogarithm = 1100;

    /// <summary>A column's values are rounded outwards to these.</summary>
    private static readonly double[] Edges = [double.MinValue, -1e15, -1e6, 0, 1e-6, 1, 1e6, 1e15, double.MaxValue];

    private readonly Dictionary<string, PossibleValues> _known = [];

    public PossibleValues Of(RowExpression expression)
    {
        if (expression.Fields.IsEmpty)
        {
            return OfConstant(expression.Evaluate([]));
        }

        if (!_known.TryGetValue(expression.Key, out var possible))
        {
            possible = Find(expression);
            _known[expression.Key] = possible;
        }

        return possible;
    }

    private static PossibleValues OfConstant(double value) =>
        double.IsNaN(value) ? OfConstant(0) with { IsDefined = false } : new(new(value, value), double.IsInteger(value), IsDefined: true);

    private static PossibleValues Around(PossibleValues[] parts) =>
        new(
            NumberRange.Around(Array.ConvertAll(parts, part => part.Range)),
            Array.TrueForAll(parts, part => part.IsInteger),
            Array.TrueForAll(parts, part => part.IsDefined)
        );

    private static PossibleValues OfArithmetic(PossibleValues left, string symbol, PossibleValues right)
    {
        var range = symbol == "^" ? PowerOf(left.Range, right.Range) : NumberRange.Of(left.Range, symbol, right.Range);
        bool keepsIntegers = symbol is "+" or "-" or "*";
        bool isDefined = left.IsDefined && right.IsDefined && range is not null && symbol != "%%";
        return new(range, keepsIntegers && left.IsInteger && right.IsInteger, isDefined);
    }

    private static NumberRange? PowerOf(NumberRange? of, NumberRange? exponent)
    {
        double power = exponent?.Low ?? 0;
        bool isNatural = power >= 1 && double.IsInteger(power) && exponent?.High == power;
        if (of is not { } x || !isNatural)
        {
            return null;
        }

        var rising = double.IsEvenInteger(power) ? Magnitudes(x) : x;
        return rising.Map(value => Math.Pow(value, power));
    }

    private static NumberRange Magnitudes(NumberRange x) => new(Math.Max(0, x.Low), Math.Max(-x.Low, x.High));

    private static PossibleValues OfFunction(string function, PossibleValues x)
    {
        var number = x with { IsInteger = false };
        return function switch
        {
            "log" or "log2" or "log10" => Logarithm(x.Range?.Low),
            "log1p" => Logarithm(x.Range?.Low + 1),
            "sqrt" => new(x.Range?.Map(Root), IsInteger: false, x.IsDefined && x.Range?.Low >= 0),
            "exp" when x.Range?.Map(Math.Exp) is { } range => number with { Range = range },
            "plogis" => number with { Range = new(0, 1) },
            "abs" when x.Range is { } range => x with { Range = Magnitudes(range) },
            "round" or "floor" or "ceiling" or "trunc" or "as.integer" when x.Range is var (low, high) => x with
            {
                Range = new(Math.Floor(low), Math.Ceiling(high)),
                IsInteger = true,
            },
            "as.numeric" or "as.double" => x,
            _ => default,
        };

        static double Root(double value) => Math.Sqrt(Math.Max(0, value));

        PossibleValues Logarithm(double? least) =>
            new(new(least >= 1 ? 0 : -LargestLogarithm, LargestLogarithm), IsInteger: false, x.IsDefined && least > 0);
    }

    private static bool IsInfinite(Syntax edge) => edge.Source.TrimStart('-').Equals("inf", StringComparison.OrdinalIgnoreCase);

    private PossibleValues Find(RowExpression expression)
    {
        if (expression.Column is not null)
        {
            return OfColumn(expression);
        }

        try
        {
            var syntax = ExpressionParser.Parse(expression.Source);
            syntax = Shorthands.Expand(scope, syntax) ?? syntax;
            if (expression.HasLevels || expression.IsLogical)
            {
                return new(new(0, Math.Max(1, expression.Levels.Length - 1)), IsInteger: true, HasCategoryInEachRow(syntax));
            }

            var possible = OfNumber(syntax);
            return possible with { Range = possible.Range ?? expression.Range };
        }
        catch (ExpressionException)
        {
            // A part, such as a list or a text, has no value of its own.
            return default;
        }
    }

    private PossibleValues OfColumn(RowExpression column)
    {
        if (column.HasLevels)
        {
            return new(new(0, column.Levels.Length - 1), IsInteger: true, IsDefined: true);
        }

        double[] values = valuesOf(column);
        double least = values.DefaultIfEmpty().Min();
        double largest = values.DefaultIfEmpty().Max();
        double low = Math.Max(Edges.Last(edge => edge <= least), column.Column!.Minimum ?? double.MinValue);
        double high = Math.Min(Edges.First(edge => edge >= largest), column.Column.Maximum ?? double.MaxValue);
        return new(new(low, high), Array.TrueForAll(values, double.IsInteger), IsDefined: true);
    }

    private PossibleValues OfNumber(Syntax syntax)
    {
        var operands = syntax.Operands;
        if (syntax.Kind == SyntaxKind.Operator)
        {
            var left = operands.Length == 1 ? OfConstant(0) : Of(operands[0]);
            return OfArithmetic(left, syntax.Value, Of(operands[^1]));
        }

        if (syntax.Value is "ifelse" or "case_when")
        {
            var choices = Around(Array.ConvertAll(operands, OfCase));
            return choices with { IsDefined = choices.IsDefined && syntax.Value == "ifelse" };
        }

        if (syntax.IsCall("round") && operands is [{ Kind: not SyntaxKind.Argument } x, var digits])
        {
            bool roundsFraction = Of(digits).Range?.Low >= 0;
            return roundsFraction ? OfFunction(syntax.Value, Of(x)) with { IsInteger = false } : default;
        }

        // A category's number need not be its index.
        bool isOfNumber = operands.Length == 1 && scope.Bind(operands[0]).Type != FieldType.Category;
        return isOfNumber ? OfFunction(syntax.Value, Of(operands[0])) : default;
    }

    private PossibleValues OfCase(Syntax item) => Of(item.IsOperator("~") ? item.Operands[^1] : item);

    private PossibleValues Of(Syntax syntax) => Of(scope.Bind(syntax.Kind == SyntaxKind.Argument ? syntax.Operands[0] : syntax));

    private bool HasCategoryInEachRow(Syntax syntax) =>
        syntax switch
        {
            { Kind: SyntaxKind.Text } => true,
            { Kind: SyntaxKind.Operator } or { Value: "c" } => Array.TrueForAll(syntax.Operands, IsDefined),
            { Value: "factor" or "as.factor" or "C", Operands: [var x] } => Of(x) is { IsInteger: true, IsDefined: true },
            { Value: "relevel", Operands: [var x, _] } => IsDefined(x),
            { Value: "missing" or "is.na" or "isna" } => true,
            { Value: "cut", Operands: [var x, { Items: [var first, .., var last] }, ..] } => IsDefined(x)
                && IsInfinite(first)
                && IsInfinite(last),
            _ => false,
        };

    private bool IsDefined(Syntax operand) =>
        operand.Kind == SyntaxKind.Text || operand.IsCall("c") ? HasCategoryInEachRow(operand) : Of(operand).IsDefined;
}
