using System.Globalization;
using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A variable of the imputation models: a column, which may have missing values, or a part of the outcome or design.</summary>
/// <param name="Name">For people.</param>
/// <param name="Key">Equal for inputs with the same values.</param>
/// <param name="Levels">The number of categories; 0 for a number.</param>
/// <param name="ValuesAt">A site's numbers or indices of categories.</param>
internal sealed record ImputationInput(string Name, string Key, int Levels, Func<StudyRows, double[]> ValuesAt)
{
    /// <summary>The schema's column; null for an input that no row may lack.</summary>
    public RowExpression? Column { get; private init; }

    /// <summary>Turns an imputed number or category into the column's value.</summary>
    public Func<double, double> ToColumn { get; private init; } = value => value;

    public static ImputationInput Of(RowExpression variable)
    {
        int levels = variable.IsIndicator ? 2 : variable.Levels.Length;
        return new(variable.Name, variable.Key, levels, rows => levels == 2 ? BinaryOrMissing(rows, variable) : rows[variable]);
    }

    /// <summary>An event, which may be a plain number.</summary>
    public static ImputationInput OfEvent(RowExpression happened) => Of(happened with { Type = FieldType.YesNo });

    /// <summary>Nelson and Aalen's hazard of a row's stratum up to its time (White and Royston, Statistics in Medicine 28, 2009).</summary>
    public static ImputationInput OfHazard(SurvivalOutcome outcome, SiteStrata strata)
    {
        string key = $"hazard {string.Join(' ', outcome.Variables.Concat(strata.Keys).Select(variable => variable.Key))}";
        return new($"the cumulative hazard of {outcome.Event.Name}", key, Levels: 0, HazardsAt);

        double[] HazardsAt(StudyRows rows)
        {
            double[] hazards = new double[rows.Count];
            foreach (var (stratum, sets) in outcome.RiskSetsOf(rows, strata))
            {
                double[] atRisk = sets.TotalsOf(Array.ConvertAll(sets.Events, _ => 1.0));
                double[] steps = [.. atRisk.Select((count, set) => sets.EventsAt(set) / count)];
                foreach (var (row, hazard) in sets.SumsAtRisk(steps, new double[steps.Length]).Index())
                {
                    hazards[stratum?[row] ?? row] = hazard;
                }
            }

            return hazards;
        }
    }

    /// <summary>
    /// A column on the scale on which the question uses it. A logarithm or root is imputed as such, so that it stays defined, and an
    /// integer that is used as categories is imputed as one.
    /// </summary>
    /// <param name="scope">The question's columns.</param>
    /// <param name="column">The column.</param>
    /// <param name="uses">The parts of the question's texts, the analyst's own list first.</param>
    public static ImputationInput OfColumn(ExpressionScope scope, RowExpression column, Syntax[] uses)
    {
        var plain = Of(column) with { Column = column };
        if (plain.Levels > 0)
        {
            return plain;
        }

        var calls = uses.Where(use => use is { Kind: SyntaxKind.Call, Operands: [_, ..] });
        if (calls.Select(Transformed).FirstOrDefault(input => input is not null) is { } transformed)
        {
            return transformed;
        }

        bool isCompared = Array.Exists(scope.Conditions, condition => condition.Fields.SetEquals(column.Fields));
        return column.Type == FieldType.Integer && isCompared ? plain with { ToColumn = Math.Round } : plain;

        ImputationInput? Transformed(Syntax call)
        {
            var argument = call.Operands[0];
            bool isShifted = argument.IsOperator("+") && argument.Operands is [_, { Kind: SyntaxKind.Number }];
            if (!(isShifted ? argument.Operands[0] : argument).IsName(column.Name))
            {
                return null;
            }

            double shift = (isShifted ? scope.Constant(argument.Operands[1]) : 0) + (call.IsCall("log1p") ? 1 : 0);
            return call.Value switch
            {
                "log" or "log2" or "log10" or "log1p" => Scaled(plain, "log", shift, Math.Log, Math.Exp),
                "sqrt" => Scaled(plain, "sqrt", shift, Math.Sqrt, root => root * root),
                "factor" or "as.factor" or "C" when !isShifted && column.Range is not null => AsCategories(scope, argument, column),
                _ => null,
            };
        }
    }

    /// <summary>The same values, for a column that is not imputed.</summary>
    public ImputationInput OnlyPredicting() => this with { Column = null };

    private static ImputationInput AsCategories(ExpressionScope scope, Syntax name, RowExpression column)
    {
        var factor = scope.Bind(Syntax.Call("factor", name));
        double[] values = [.. factor.Levels.Select(label => double.Parse(label, CultureInfo.InvariantCulture))];
        return Of(factor) with { Name = column.Name, Column = column, ToColumn = level => values[(int)level] };
    }

    private static ImputationInput Scaled(
        ImputationInput plain,
        string scale,
        double shift,
        Func<double, double> to,
        Func<double, double> back
    )
    {
        string name = $"{scale}({plain.Name}{(shift == 0 ? "" : $" + {shift}")})";
        return plain with
        {
            Name = name,
            Key = $"{scale} {shift} {plain.Key}",
            ValuesAt = rows => Array.ConvertAll(plain.ValuesAt(rows), Transform),
            ToColumn = value => back(value) - shift,
        };

        double Transform(double value) =>
            double.IsNaN(value) || double.IsFinite(to(value + shift))
                ? to(value + shift)
                : throw new NoAnswerException($"'{name}' is undefined in some rows; add a constant, as in {scale}({plain.Name} + 1)");
    }

    private static double[] BinaryOrMissing(StudyRows rows, RowExpression variable) =>
        Array.TrueForAll(rows[variable], value => value is 0 or 1 or double.NaN) ? rows[variable] : BinaryOutcome.ValuesOf(rows, variable);
}
