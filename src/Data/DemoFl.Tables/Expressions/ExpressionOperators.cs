namespace DemoFl.Tables.Expressions;

/// <summary>Arithmetic, comparisons and three-valued logic, as in R and SQL: a missing operand gives a missing result.</summary>
internal static class ExpressionOperators
{
    public static RowExpression Bind(ExpressionScope scope, Syntax syntax) =>
        (syntax.Value, syntax.Operands) switch
        {
            ("not", [var one]) => Not(scope.Bind(one).RequireCondition()),
            ("-", [var one]) => Arithmetic(syntax, RowExpression.Constant(0), scope.Bind(one)),
            ("and", [var left, var right]) => Logic(scope.Bind(left), scope.Bind(right), decisive: 0),
            ("or", [var left, var right]) => Logic(scope.Bind(left), scope.Bind(right), decisive: 1),
            ("in" or "==" or "=", _) => Membership(scope, syntax),
            ("not in" or "!=", _) => Not(Membership(scope, syntax)),
            ("<" or "<=" or ">" or ">=", _) => Order(scope, syntax),
            ("+" or "-" or "*" or "/" or "^" or "%%" or "%/%", [_, _]) => Arithmetic(scope, syntax),
            _ => throw syntax.Error($"'{syntax.Value}' is allowed only between the terms of a formula"),
        };

    /// <summary>Applies a function to known values. An undefined result, such as that of log(0), is missing.</summary>
    public static RowExpression Map(FieldType type, RowExpression operand, Func<double, double> function) => new(type, row =>
        {
            double x = operand.Evaluate(row);
            return double.IsNaN(x) ? x : Finite(function(x));
        });

    /// <inheritdoc cref="Map(FieldType, RowExpression, Func{double, double})"/>
    public static RowExpression Map(FieldType type, RowExpression left, RowExpression right, Func<double, double, double> function) =>
        new(type, row =>
        {
            double x = left.Evaluate(row);
            double y = right.Evaluate(row);
            return double.IsNaN(x) || double.IsNaN(y) ? MissingOf(x, y) : Finite(function(x, y));
        });

    /// <summary>Whether a comparison such as <c>&lt;=</c> holds for operands of which the first is smaller (-1), equal or larger.</summary>
    public static bool Holds(string comparison, int order) =>
        order == 0 ? comparison.EndsWith('=') : comparison.StartsWith('<') == order < 0;

    /// <summary>A column may come from a mapping's unit conversion, whose rounding must not show. Arithmetic rounds as in R.</summary>
    public static bool AreEqual(RowExpression operand, double x, double y) => operand.Column is null ? x == y : Rounding.AreEqual(x, y);

    /// <summary>The missing one of two operands, unchanged, so that a stated <c>NA</c> stays one.</summary>
    private static double MissingOf(double x, double y) => double.IsNaN(x) ? x : y;

    private static double Finite(double value) => double.IsFinite(value) ? value + 0.0 : double.NaN;

    private static RowExpression Not(RowExpression condition) => Map(FieldType.YesNo, condition, x => 1 - x);

    /// <summary>One operand with the decisive value settles the result, even if the other is missing.</summary>
    private static RowExpression Logic(RowExpression left, RowExpression right, double decisive)
    {
        var first = left.RequireCondition().Evaluate;
        var second = right.RequireCondition().Evaluate;
        return new(FieldType.YesNo, row =>
        {
            double x = first(row);
            double y = second(row);
            if (x == decisive || y == decisive)
            {
                return decisive;
            }

            // Each is now either missing or the other truth value.
            return MissingOf(x, y);
        });
    }

    private static RowExpression Membership(ExpressionScope scope, Syntax syntax)
    {
        var left = syntax.Operands[0];
        var right = syntax.Operands[1];
        (left, right) = left.Kind == SyntaxKind.Text ? (right, left) : (left, right);
        var value = scope.Bind(left);
        Syntax[] items = syntax.Value is "in" or "not in" ? ConstantList.ItemsOf(scope, right) : [right];
        var choices = Array.ConvertAll(items, item => Comparable(scope, value, item));
        return new(FieldType.YesNo, row =>
        {
            double x = value.Evaluate(row);
            double otherwise = 0;
            foreach (var choice in choices)
            {
                double y = choice(row);
                if (AreEqual(value, x, y))
                {
                    return 1;
                }

                otherwise = double.IsNaN(x) || double.IsNaN(y) ? MissingOf(x, y) : otherwise;
            }

            return otherwise;
        });
    }

    private static Func<double[], double> Comparable(ExpressionScope scope, RowExpression value, Syntax item)
    {
        if (scope.IsMissing(item))
        {
            throw item.Error($"a comparison with NA is missing in every row; write is.na({value.Name})");
        }

        if (item.Kind == SyntaxKind.Text && value.IsNumeric && !value.HasLevels)
        {
            throw item.Error($"'{value.Name}' is a number, so compare it with a number without quotes");
        }

        // A yes/no column coded 1 and 2 is compared with its own codes; one coded in words also with 0 and 1.
        bool isCoded = value.Type == FieldType.Category || value.Levels.Any(level => level.All(char.IsAsciiDigit));
        if (value.HasLevels && (item.Kind == SyntaxKind.Text || (item.Kind == SyntaxKind.Number && isCoded)))
        {
            int level = value.LevelOf(item);
            return _ => level;
        }

        var other = scope.Bind(item);
        return (value.IsNumeric && other.IsNumeric) || (value.Type == other.Type && value.Levels.SequenceEqual(other.Levels))
            ? other.Evaluate
            : throw item.Error($"it cannot be compared with '{value.Name}', which has another type");
    }

    private static RowExpression Order(ExpressionScope scope, Syntax syntax)
    {
        var operands = CategoryComparison.OperandsOf(scope, syntax);
        if (CategoryComparison.Of(scope, syntax, operands) is { } ofCategories)
        {
            return ofCategories.Bind();
        }

        var left = operands[0] ?? scope.Bind(syntax.Operands[0]);
        var right = operands[1] ?? scope.Bind(syntax.Operands[1]);
        if (!(left.IsNumeric && right.IsNumeric) && (left.Type, right.Type) != (FieldType.Date, FieldType.Date))
        {
            throw syntax.Error("only two numbers, two dates, or an ordered category and one of its values can be compared so");
        }

        var column = left.Column is null ? right : left;
        double below = Holds(syntax.Value, -1) ? 1 : 0;
        double equal = Holds(syntax.Value, 0) ? 1 : 0;
        return Map(FieldType.YesNo, left, right, Compare);

        double Compare(double x, double y)
        {
            if (AreEqual(column, x, y))
            {
                return equal;
            }

            return x < y ? below : 1 - below;
        }
    }

    private static RowExpression Arithmetic(ExpressionScope scope, Syntax syntax)
    {
        var left = scope.Bind(syntax.Operands[0]);
        var right = scope.Bind(syntax.Operands[1]);
        return Arithmetic(syntax, left, right);
    }

    private static RowExpression Arithmetic(Syntax syntax, RowExpression left, RowExpression right)
    {
        var type = (left.Type, syntax.Value, right.Type) switch
        {
            (FieldType.Date, "-", FieldType.Date) => FieldType.Number,
            (FieldType.Date, "+" or "-", _) when right.IsNumeric => FieldType.Date,
            (_, "+", FieldType.Date) when left.IsNumeric => FieldType.Date,
            _ when left.RequireNumber().Type == FieldType.Number | right.RequireNumber().Type == FieldType.Number => FieldType.Number,
            _ => syntax.Value is "/" or "^" ? FieldType.Number : FieldType.Integer,
        };
        Func<double, double, double> operation = syntax.Value switch
        {
            "+" => (x, y) => x + y,
            "-" => (x, y) => x - y,
            "*" => (x, y) => x * y,
            "/" => (x, y) => x / y,
            "%%" => Remainder,
            "%/%" => (x, y) => Math.Round((x - Remainder(x, y)) / y),
            _ => Math.Pow,
        };
        return Map(type, left, right, operation) with { Range = NumberRange.Of(left.Range, syntax.Value, right.Range) };
    }

    /// <summary>As in R, it has the sign of the divisor.</summary>
    private static double Remainder(double x, double divisor)
    {
        double remainder = x % divisor;
        return remainder != 0 && remainder < 0 != divisor < 0 ? remainder + divisor : remainder;
    }
}
