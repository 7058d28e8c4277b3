namespace DemoFl.Tables.Expressions;

/// <summary>
/// The functions that stand for a longer expression. <c>pmax(age, 90)</c> sets the rows above 90 apart just as <c>age > 90</c> does, so it
/// is bound as the comparison that it implies, which the disclosure rules then examine like any other.
/// </summary>
internal static class Shorthands
{
    private static readonly Syntax Missing = Syntax.Keyword("NA");
    private static readonly Syntax Zero = ExpressionParser.Parse("0");
    private static readonly Syntax Otherwise = Syntax.Keyword("TRUE");

    private static readonly Dictionary<string, Func<ExpressionScope, MatchedArguments, Syntax>> All = new()
    {
        ["between"] = (_, call) => Between(call["x"], call["left"], call["right"]),
        ["xor"] = (_, call) => Xor(call["x"], call["y"]),
        ["pmin"] = (scope, call) => Extreme(scope, call, "<"),
        ["pmax"] = (scope, call) => Extreme(scope, call, ">"),
        ["if_else"] = (_, call) => IfElse(call["condition"], call["true"], call["false"], call.Find("missing")),
        ["fifelse"] = (_, call) => IfElse(call["test"], call["yes"], call["no"], call.Find("na")),
        ["coalesce"] = (_, call) => FirstKnown(call.RequireRest()),
        ["replace_na"] = (_, call) => FirstKnown([call["data"], call["replace"]]),
        ["na_if"] = (_, call) => Replace(call["x"], Syntax.Binary(call["x"], "==", call["y"]), Missing),
        ["replace"] = (scope, call) => Replace(call["x"], call["list"], RequireOneValue(scope, call["values"])),
        ["complete.cases"] = (_, call) => AllKnown(call.RequireRest()),
        ["rowSums"] = RowSum,
        ["difftime"] = (_, call) => TimeBetween(call),
    };

    /// <summary>Null if the node is no call of such a function.</summary>
    /// <exception cref="ExpressionException">Its arguments do not fit.</exception>
    public static Syntax? Expand(ExpressionScope scope, Syntax call)
    {
        if (call.Kind != SyntaxKind.Call || !All.TryGetValue(call.Value, out var expand))
        {
            return null;
        }

        var arguments = Signature.Of(call.Value)!.Match(call);
        return expand(scope, arguments) with { Source = call.Source };
    }

    private static Syntax Between(Syntax x, Syntax left, Syntax right) =>
        Syntax.Binary(Syntax.Binary(x, ">=", left), "and", Syntax.Binary(x, "<=", right));

    private static Syntax Xor(Syntax x, Syntax y) =>
        Syntax.Binary(Syntax.Binary(x, "or", y), "and", Syntax.Not(Syntax.Binary(x, "and", y)));

    private static Syntax Extreme(ExpressionScope scope, MatchedArguments arguments, string comparison)
    {
        bool skipsMissing = scope.Flag(arguments.Find("na.rm"), preset: false);
        Syntax[] values = arguments.RequireRest();
        return values.Length > 1 ? Among(values) : throw arguments.Error("it needs two or more values of the same row");

        // Each step repeats its operands, so halving the list keeps the expansion short.
        Syntax Among(Syntax[] part)
        {
            if (part is [var only])
            {
                return only;
            }

            var first = Among(part[..(part.Length / 2)]);
            var second = Among(part[(part.Length / 2)..]);
            var secondWins = Syntax.Binary(second, comparison, first);
            return skipsMissing
                ? Replace(first, Syntax.Binary(IsMissing(first), "or", secondWins), second)
                : Syntax.Call("ifelse", secondWins, second, first);
        }
    }

    private static Syntax RowSum(ExpressionScope scope, MatchedArguments arguments)
    {
        if (!arguments["x"].IsCall("cbind"))
        {
            throw arguments.Error("list the columns, as in rowSums(cbind(a, b))");
        }

        bool skipsMissing = scope.Flag(arguments.Find("na.rm"), preset: false);
        var columns = arguments["x"].Operands.Select(column => column.Kind == SyntaxKind.Argument ? column.Operands[0] : column);
        var terms = skipsMissing ? columns.Select(column => FirstKnown([column, Zero])) : columns;
        return terms.Aggregate(Zero, (sum, term) => Syntax.Binary(sum, "+", term));
    }

    private static Syntax IfElse(Syntax condition, Syntax yes, Syntax no, Syntax? unknown) =>
        Syntax.Call("case_when", Case(condition, yes), Case(Syntax.Not(condition), no), Case(Otherwise, unknown ?? Missing));

    private static Syntax FirstKnown(Syntax[] values)
    {
        var cases = values[..^1].Select(value => Case(Syntax.Not(IsMissing(value)), value));
        return Syntax.Call("case_when", [.. cases, Case(Otherwise, values[^1])]);
    }

    private static Syntax AllKnown(Syntax[] values) =>
        values.Select(value => Syntax.Not(IsMissing(value))).Aggregate((all, next) => Syntax.Binary(all, "and", next));

    private static Syntax Replace(Syntax x, Syntax condition, Syntax replacement) =>
        Syntax.Call("case_when", Case(condition, replacement), Case(Otherwise, x));

    /// <summary>R would take a column's values in order, and not those of the replaced rows.</summary>
    private static Syntax RequireOneValue(ExpressionScope scope, Syntax value) =>
        value.Descendants.Any(part => part.Kind == SyntaxKind.Name && scope.Has(part.Value))
            ? throw value.Error("replace takes one constant; to take another column's value, use ifelse")
            : value;

    private static Syntax TimeBetween(MatchedArguments arguments)
    {
        arguments.Refuse("times have no time zone here", "tz");
        var days = Syntax.Binary(arguments["time1"], "-", arguments["time2"]);
        return arguments.Text("units") switch
        {
            "days" or "day" => days,
            "weeks" or "week" => Syntax.Binary(days, "/", ExpressionParser.Parse("7")),
            "hours" or "hour" => Syntax.Binary(days, "*", ExpressionParser.Parse("24")),
            null => throw arguments.Error("R would choose the unit by the pooled data; add units = \"days\""),
            _ => throw arguments.Error("the units are \"days\", \"weeks\" and \"hours\"; for years, divide the days by 365.25"),
        };
    }

    private static Syntax Case(Syntax condition, Syntax value) => Syntax.Binary(condition, "~", value);

    private static Syntax IsMissing(Syntax value) => Syntax.Call("missing", value);
}
