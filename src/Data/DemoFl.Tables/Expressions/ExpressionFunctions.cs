namespace DemoFl.Tables.Expressions;

/// <summary>The functions that an expression can call, apart from the <see cref="Shorthands"/>.</summary>
internal static class ExpressionFunctions
{
    public const int MaxIntervals = 50;

    public static RowExpression Bind(ExpressionScope scope, Syntax call)
    {
        if (call.Value == "cut")
        {
            return Intervals.Cut(scope, call);
        }

        // patsy's name for factor.
        string function = call is { Value: "C", Operands.Length: 1 } ? "factor" : call.Value;
        var arguments = Signature.Of(function)?.Match(call);
        var bound = arguments is null ? null : NumberFunctions.Bind(scope, arguments) ?? Bind(scope, function, arguments);
        return bound ?? throw call.Error(UnsupportedNotation.OfFunction(call.Value));
    }

    /// <summary>Null for a function that only a formula or a list can have.</summary>
    private static RowExpression? Bind(ExpressionScope scope, string function, MatchedArguments arguments)
    {
        var call = arguments.Call;
        return function switch
        {
            "missing" or "is.na" or "isna" => Missing(X()),
            "ifelse" => Choices.IfElse(scope, arguments),
            "case_when" => Choices.CaseWhen(scope, arguments),
            "as.numeric" or "as.double" when !arguments.IsGiven("units") => Conversions.AsNumber(call, X()),
            "as.integer" => Conversions.AsInteger(call, X()),
            "as.character" => Factors.AsTexts(call, X()),
            "as.Date" => DateFunctions.AsDate(call, X()),
            "as_date" => DateFunctions.Day(call, X()),
            "year" => DateFunctions.Year(call, X()),
            "month" => DateFunctions.Month(call, X()),
            "format" => DateFunctions.Format(arguments, X()),
            "factor" or "as.factor" or "ordered" or "as.ordered" or "droplevels" => Factors.Factor(scope, arguments),
            "relevel" => FactorLevels.Relevel(scope, call, arguments["x"], [arguments["ref"]]),
            "fct_relevel" => FactorLevels.Relevel(scope, call, arguments[".f"], FirstLevels(scope, arguments)),
            "fct_recode" or "fct_collapse" => FactorLevels.Rename(scope, arguments),
            "addNA" => FactorLevels.AddMissing(scope, call, arguments["x"], label: null),
            "fct_explicit_na" => FactorLevels.AddMissing(scope, call, arguments["f"], arguments.Text("na_level") ?? "(Missing)"),
            "fct_na_value_to_level" => FactorLevels.AddMissing(scope, call, arguments["f"], arguments.Text("level")),
            "interaction" => Factors.Interaction(scope, arguments),
            "ns" when arguments.Find("column") is { } column => SplineColumn(scope, arguments, scope.Constant(column)),
            _ => CategoryLabels.Bind(scope, arguments),
        };

        RowExpression X() => scope.Bind(arguments["x"]);
    }

    private static RowExpression Missing(RowExpression x) => new(FieldType.YesNo, row => double.IsNaN(x.Evaluate(row)) ? 1 : 0);

    private static IEnumerable<Syntax> FirstLevels(ExpressionScope scope, MatchedArguments arguments)
    {
        arguments.Refuse("list the categories in their new order", "after");
        return arguments.RequireRest().SelectMany(list => ConstantList.ItemsOf(scope, list));
    }

    private static RowExpression SplineColumn(ExpressionScope scope, MatchedArguments arguments, double column)
    {
        var x = scope.Bind(arguments["x"]).RequireNumber();
        return ExpressionOperators.Map(FieldType.Number, x, NaturalSpline.Of(scope, arguments).Column(column, arguments.Call));
    }
}
