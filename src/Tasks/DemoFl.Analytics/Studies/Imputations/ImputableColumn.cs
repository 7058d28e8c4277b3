using System.Globalization;
using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A column of the schema whose missing values may be imputed, in the form in which the question uses it.</summary>
/// <param name="Values">The column.</param>
internal sealed record ImputableColumn(RowExpression Values)
{
    public string Name => Values.Name;

    public int Field => Values.Fields.Min;

    /// <summary>The column's value for each of its categories; empty for a number.</summary>
    public double[] Categories { get; private init; } = [];

    /// <summary>The logarithm or root that the question takes of a number, or else the identity.</summary>
    public Func<double, double> Transform { get; private init; } = value => value;

    /// <summary>The inverse of <see cref="Transform"/>. It is defined for all numbers, and for both infinities.</summary>
    public Func<double, double> Inverse { get; private init; } = position => position;

    /// <param name="scope">The question's columns.</param>
    /// <param name="column">The column.</param>
    /// <param name="uses">The parts of the question's texts.</param>
    /// <param name="variables">Its covariates. A logarithm counts only if it is one of them, because an ifelse may guard it.</param>
    public static ImputableColumn Of(ExpressionScope scope, RowExpression column, Syntax[] uses, RowExpression[] variables)
    {
        var plain = new ImputableColumn(column);
        int levels = column.IsIndicator ? 2 : column.Levels.Length;
        if (levels > 0)
        {
            return plain with { Categories = [.. Enumerable.Range(0, levels).Select(level => (double)level)] };
        }

        var calls = uses.Where(use => use is { Kind: SyntaxKind.Call, Operands: [_, ..] });
        return calls.Select(call => plain.AsIn(call, scope, variables)).FirstOrDefault(used => used is not null) ?? plain;
    }

    /// <summary>A site's observed numbers, ascending.</summary>
    /// <exception cref="NoAnswerException">One has no logarithm or root.</exception>
    public double[] SortedAt(StudyRows rows)
    {
        double[] observed = Array.FindAll(rows[Values], value => !double.IsNaN(value));
        Array.Sort(observed);
        if (observed is [var least, ..] && !double.IsFinite(Transform(least)))
        {
            throw new NoAnswerException($"the logarithm or root of '{Name}' is undefined in some rows; add a constant, as in {Name} + 1");
        }

        return observed;
    }

    /// <summary>The column in the form that a call gives it; null if the call is of another kind or column.</summary>
    private ImputableColumn? AsIn(Syntax call, ExpressionScope scope, RowExpression[] variables)
    {
        var argument = call.Operands[0];
        bool isShifted = argument.IsOperator("+") && argument.Operands is [_, { Kind: SyntaxKind.Number }];
        if (!(isShifted ? argument.Operands[0] : argument).IsName(Name))
        {
            return null;
        }

        double shift = (isShifted ? scope.Constant(argument.Operands[1]) : 0) + (call.IsCall("log1p") ? 1 : 0);
        return call.Value switch
        {
            "log" or "log2" or "log10" or "log1p" when IsVariable() => Transformed(shift, Math.Log, Math.Exp),
            "sqrt" when IsVariable() => Transformed(shift, Math.Sqrt, root => Math.Pow(Math.Max(0, root), 2)),
            "factor" or "as.factor" or "C" when !isShifted && Values.Range is not null => AsCategories(scope, argument),
            _ => null,
        };

        bool IsVariable() => variables.Select(variable => variable.Key).Contains(scope.Bind(call).Key);
    }

    private ImputableColumn Transformed(double shift, Func<double, double> transform, Func<double, double> inverse) =>
        this with
        {
            Transform = value => transform(value + shift),
            Inverse = position => inverse(position) - shift,
        };

    private ImputableColumn AsCategories(ExpressionScope scope, Syntax name)
    {
        var factor = scope.Bind(Syntax.Call("factor", name));
        return this with { Categories = [.. factor.Levels.Select(label => double.Parse(label, CultureInfo.InvariantCulture))] };
    }
}
