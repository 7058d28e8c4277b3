namespace DemoFl.Tables.Expressions;

/// <summary>
/// A basis of the cubic splines that are linear beyond their outer knots, without the constant. It is the one that R's <c>ns</c> uses:
/// B-splines, rotated by Householder reflections so that the second derivatives at the ends are zero.
/// </summary>
internal sealed class NaturalSpline
{
    private const int Degree = 3;
    private const int MaxKnots = 20;

    /// <summary>The knots, with each outer one four times.</summary>
    private readonly double[] _sequence;

    private readonly List<double[]> _reflections = [];

    private NaturalSpline(double[] knots)
    {
        Knots = knots;
        _sequence = [.. Enumerable.Repeat(knots[0], Degree), .. knots, .. Enumerable.Repeat(knots[^1], Degree)];
        foreach (double end in (double[])[knots[0], knots[^1]])
        {
            double[] v = Reflected(BSplines(end, Degree, derivative: 2)[1..]);
            int first = _reflections.Count;
            Array.Clear(v, 0, first);
            double norm = Math.Sqrt(v.Sum(x => x * x)) * (v[first] < 0 ? -1 : 1);
            _reflections.Add([.. v.Select((x, i) => (x / norm) + (i == first ? 1 : 0))]);
        }
    }

    /// <summary>All knots, ascending, the outer ones included.</summary>
    public double[] Knots { get; }

    public int Width => Knots.Length - 1;

    /// <summary>Reads <c>ns(x, [knots])</c>, or R's <c>ns(x, knots = inner, Boundary.knots = outer)</c>.</summary>
    /// <exception cref="ExpressionException">The knots are missing or not ascending.</exception>
    public static NaturalSpline Of(ExpressionScope scope, MatchedArguments arguments)
    {
        if (scope.Flag(arguments.Find("intercept"), preset: false))
        {
            throw arguments.Error("a spline cannot have its own intercept; leave that argument out");
        }

        double[] knots = (arguments.Find("df"), arguments.Find("knots"), arguments.Find("Boundary.knots")) switch
        {
            (null, { } inner, { } outer) when NumbersOf(outer) is [var low, var high] => [low, .. NumbersOf(inner), high],
            ({ } all, null, null) when ConstantList.IsOne(all) => NumbersOf(all),
            _ => [],
        };
        bool isAscending = knots.Zip(knots.Skip(1)).All(pair => pair.First < pair.Second);
        if (knots.Length is < 3 or > MaxKnots || !isAscending || !Array.TrueForAll(knots, double.IsFinite))
        {
            throw arguments.Error(
                $"quantiles and extremes of the pooled data are not public, so list 3 to {MaxKnots} ascending knots with the outer ones, "
                    + "as in ns(age, knots = c(50, 65), Boundary.knots = c(30, 85))"
            );
        }

        return new NaturalSpline(knots);

        double[] NumbersOf(Syntax list) => ConstantList.NumbersOf(scope, list);
    }

    /// <summary>One function of the basis, counted from 1.</summary>
    /// <exception cref="ExpressionException">There is no such function.</exception>
    public Func<double, double> Column(double number, Syntax call)
    {
        if (!double.IsInteger(number) || number < 1 || number > Width)
        {
            throw call.Error($"the spline has {Width} columns");
        }

        double[] values = Array.ConvertAll(Knots, knot => At(knot, derivative: 0)[(int)number + 1]);
        double[] slopes = Array.ConvertAll(Knots, knot => At(knot, derivative: 1)[(int)number + 1]);
        return x => Interpolate(x, values, slopes);
    }

    private double[] At(double knot, int derivative) => Reflected(BSplines(knot, Degree, derivative)[1..]);

    /// <summary>A cubic follows from its values and slopes at two knots. Beyond the outer knots, it continues along its tangent.</summary>
    private double Interpolate(double x, double[] values, double[] slopes)
    {
        if (x <= Knots[0] || x >= Knots[^1])
        {
            Index end = x <= Knots[0] ? 0 : ^1;
            return values[end] + (slopes[end] * (x - Knots[end]));
        }

        int left = 0;
        while (x >= Knots[left + 1])
        {
            left++;
        }

        double width = Knots[left + 1] - Knots[left];
        double share = (x - Knots[left]) / width;
        double rise = values[left + 1] - values[left];
        double bend = double.Lerp((width * slopes[left]) - rise, rise - (width * slopes[left + 1]), share);
        return values[left] + (share * (rise + ((1 - share) * bend)));
    }

    private double[] Reflected(double[] values)
    {
        foreach (var (first, v) in _reflections.Index())
        {
            double factor = v.Zip(values, (a, b) => a * b).Sum() / v[first];
            values = [.. values.Zip(v, (value, direction) => value - (factor * direction))];
        }

        return values;
    }

    /// <summary>The recursion of Cox and de Boor. The last interval includes its end.</summary>
    private double[] BSplines(double x, int degree, int derivative)
    {
        double[] t = _sequence,
            values = new double[t.Length - degree - 1];
        if (degree == 0)
        {
            values[Degree + Math.Min(Array.FindLastIndex(Knots, knot => knot <= x), Knots.Length - 2)] = 1;
            return values;
        }

        double[] lower = BSplines(x, degree - 1, Math.Max(0, derivative - 1));
        for (int i = 0; i < values.Length; i++)
        {
            double start = t[i];
            double end = t[i + degree + 1];
            double left = lower[i] == 0 ? 0 : lower[i] / (t[i + degree] - start);
            double right = lower[i + 1] == 0 ? 0 : lower[i + 1] / (end - t[i + 1]);
            if (derivative > 0)
            {
                values[i] = degree * (left - right);
            }
            else
            {
                values[i] = ((x - start) * left) + ((end - x) * right);
            }
        }

        return values;
    }
}
