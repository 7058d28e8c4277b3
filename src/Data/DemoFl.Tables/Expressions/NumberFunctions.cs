namespace DemoFl.Tables.Expressions;

/// <summary>The functions of a number.</summary>
internal static class NumberFunctions
{
    private const int MaxDigits = 15;

    private static readonly Dictionary<string, Func<double, double>> Smooth = new()
    {
        ["log2"] = Math.Log2,
        ["log10"] = Math.Log10,
        ["log1p"] = double.LogP1,
        ["exp"] = Math.Exp,
        ["expm1"] = double.ExpM1,
        ["sqrt"] = Math.Sqrt,
        ["abs"] = Math.Abs,
        ["plogis"] = x => 1 / (1 + Math.Exp(-x)),
        ["qlogis"] = p => Math.Log(p / (1 - p)),
    };

    /// <summary>The functions whose values are integers that never decrease, so that <c>factor</c> can list them.</summary>
    private static readonly Dictionary<string, Func<double, double>> Steps = new()
    {
        ["floor"] = Math.Floor,
        ["ceiling"] = Math.Ceiling,
        ["trunc"] = Math.Truncate,
        ["sign"] = x => Math.Sign(x),
    };

    /// <summary>Null if the call is of another function.</summary>
    public static RowExpression? Bind(ExpressionScope scope, MatchedArguments arguments)
    {
        string function = arguments.Call.Value;
        if (Smooth.TryGetValue(function, out var smooth))
        {
            return ExpressionOperators.Map(FieldType.Number, Number(), smooth);
        }

        if (Steps.TryGetValue(function, out var step))
        {
            return Ascending(Number(), step);
        }

        return function switch
        {
            "log" when arguments.Find("base") is { } of => ExpressionOperators.Map(FieldType.Number, Number(), NumberOf(of), Logarithm),
            "log" => ExpressionOperators.Map(FieldType.Number, Number(), Math.Log),
            "round" => Round(Number(), DigitsOf(scope, arguments)),
            _ => null,
        };

        RowExpression Number() => NumberOf(arguments[Signature.Of(function)!.Leading[0]]);
        RowExpression NumberOf(Syntax argument) => scope.Bind(argument).RequireNumber();
    }

    private static RowExpression Ascending(RowExpression x, Func<double, double> function) =>
        ExpressionOperators.Map(FieldType.Number, x, function) with
        {
            Range = x.Range?.Map(function),
        };

    /// <summary>As in R, the usual bases have exact logarithms of their powers.</summary>
    private static double Logarithm(double x, double of) =>
        of switch
        {
            2 => Math.Log2(x),
            10 => Math.Log10(x),
            _ => Math.Log(x) / Math.Log(of),
        };

    private static int DigitsOf(ExpressionScope scope, MatchedArguments arguments)
    {
        double digits = arguments.Find("digits") is { } given ? scope.Constant(given) : 0;
        return double.IsInteger(digits) && Math.Abs(digits) <= MaxDigits
            ? (int)digits
            : throw arguments.Error($"digits must be an integer from -{MaxDigits} to {MaxDigits}");
    }

    /// <summary>R's rule since version 4: the nearer of the two neighbours as doubles, and the even one at a tie.</summary>
    private static RowExpression Round(RowExpression number, int digits)
    {
        double factor = Math.Pow(10, digits);
        return Ascending(number, Nearest);

        double Nearest(double x)
        {
            double size = Math.Abs(x);
            if (digits + Math.Log10(size) > MaxDigits)
            {
                return x;
            }

            double steps = Math.Floor(size * factor);
            double below = steps / factor;
            double above = Math.Ceiling(size * factor) / factor;
            int order = (size - below).CompareTo(above - size);
            bool goesDown = order < 0 || (order == 0 && double.IsEvenInteger(steps));
            return Math.CopySign(goesDown ? below : above, x);
        }
    }
}
