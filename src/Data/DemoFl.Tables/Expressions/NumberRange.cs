namespace DemoFl.Tables.Expressions;

/// <summary>Bounds of a computed number, by interval arithmetic on the schema's. They give <c>factor</c> its categories.</summary>
internal readonly record struct NumberRange(double Low, double High)
{
    /// <summary>The range of an arithmetic operation; null if it has none, or none that is easily found.</summary>
    public static NumberRange? Of(NumberRange? left, string symbol, NumberRange? right)
    {
        if (symbol == "%%")
        {
            return right is { } divisor ? Spanning(0, divisor.Low, divisor.High) : null;
        }

        if (left is not { } x || right is not { } y)
        {
            return null;
        }

        bool mayDivideByZero = y.Low <= 0 && y.High >= 0;
        return symbol switch
        {
            "+" => Spanning(x.Low + y.Low, x.High + y.High),
            "-" => Spanning(x.Low - y.High, x.High - y.Low),
            "*" => OfCorners(x, y, (a, b) => a * b),
            "/" when !mayDivideByZero => OfCorners(x, y, (a, b) => a / b),
            "%/%" when !mayDivideByZero => OfCorners(x, y, (a, b) => Math.Floor(a / b)),
            _ => null,
        };
    }

    /// <summary>The smallest range that holds all others; null if one of them is.</summary>
    public static NumberRange? Around(NumberRange?[] ranges)
    {
        if (ranges.Contains(null))
        {
            return null;
        }

        double low = ranges.Min(range => range!.Value.Low);
        double high = ranges.Max(range => range!.Value.High);
        return new NumberRange(low, high);
    }

    /// <summary>The range of a function that never decreases.</summary>
    public NumberRange? Map(Func<double, double> ascending) => Spanning(ascending(Low), ascending(High));

    private static NumberRange? OfCorners(NumberRange x, NumberRange y, Func<double, double, double> operation)
    {
        double[] ofLow = [operation(x.Low, y.Low), operation(x.Low, y.High)];
        double[] ofHigh = [operation(x.High, y.Low), operation(x.High, y.High)];
        return Spanning([.. ofLow, .. ofHigh]);
    }

    private static NumberRange? Spanning(params double[] values) =>
        Array.TrueForAll(values, double.IsFinite) ? new NumberRange(values.Min(), values.Max()) : null;
}
