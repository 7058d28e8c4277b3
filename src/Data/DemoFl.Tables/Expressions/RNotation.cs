namespace DemoFl.Tables.Expressions;

/// <summary>
/// Rewrites the calls that a node would read otherwise than R. Stored texts must keep their meaning, so a node takes
/// <c>event = event</c> in <c>Surv(time, event = event)</c> for a comparison. A new job therefore gets <c>Surv(time, event)</c>, which all
/// read alike. Every other part keeps its spelling, and so do the owners' approvals of it. No schema is needed.
/// </summary>
internal static class RNotation
{
    private const int MaxDegree = 10;

    /// <summary>Rewrites a formula, or a list of expressions or definitions. Rewriting the result changes nothing.</summary>
    /// <exception cref="ExpressionException">A call's arguments are wrong, or ask for something that is not supported.</exception>
    public static string WriteOut(string text)
    {
        Syntax[] items;
        try
        {
            items = ExpressionParser.ParseWithArguments(text);
        }
        catch (ExpressionException)
        {
            // It may be a column's name with spaces. If not, binding it reports the error.
            return RMembership.WriteOut(text);
        }

        var list = new Syntax(SyntaxKind.Call, "c", text, items);
        return RMembership.WriteOut(list.WithOperands(item => item.IsOperator("~") ? OfFormula(item) : TextOf(item)));
    }

    /// <summary>The position of each <c>name = value</c> that can only be a comparison, because R has no result for it.</summary>
    public static int[] ComparisonsIn(string text)
    {
        try
        {
            var nodes = ExpressionParser.ParseWithArguments(text).SelectMany(item => item.Descendants);
            var calls = nodes.Where(node => node.Kind == SyntaxKind.Call && IsMeantAsComparison(node));
            return [.. calls.SelectMany(call => call.Operands).Select(operand => operand.Start)];
        }
        catch (ExpressionException)
        {
            return [];
        }
    }

    private static string OfFormula(Syntax formula) =>
        formula.WithOperands(side => side == formula.Operands[0] ? TextOf(side) : OfTerms(side, canSplit: true));

    /// <param name="terms">A part of a formula's right side.</param>
    /// <param name="canSplit">Whether a sum of terms in its place has the same columns as one variable with several.</param>
    private static string OfTerms(Syntax terms, bool canSplit)
    {
        if (terms.IsCall("poly"))
        {
            return canSplit ? OfPolynomial(Match(terms)) : throw terms.Error("write the interactions of a polynomial with * or :");
        }

        if (terms.IsOperator(ExpressionParser.RMembership) && IsVariable(terms.Operands[1]))
        {
            // Among terms, the operator nests. It has the columns of an interaction with one variable.
            string inner = OfTerms(terms.Operands[0], canSplit);
            return $"{(terms.Operands[0].Kind == SyntaxKind.Operator ? $"({inner})" : inner)}:{TextOf(terms.Operands[1])}";
        }

        if (terms is not { Kind: SyntaxKind.Operator, Value: "+" or "-" or "*" or ":" or "/" or "^" })
        {
            return TextOf(terms);
        }

        return terms.WithOperands(operand => OfTerms(operand, canSplit && terms.Value is not ("/" or "^")));
    }

    private static bool IsVariable(Syntax node) =>
        node.Kind == SyntaxKind.Name
            ? Keywords.TruthOf(node.Value) is null && !Keywords.IsMissing(node.Value)
            : node.IsCall("factor") || node.IsCall("strata");

    private static string TextOf(Syntax node)
    {
        bool isCall = node.Kind == SyntaxKind.Call && Signature.Of(node.Value) is not null;
        return (isCall ? OfCall(node) : null) ?? node.WithOperands(TextOf);
    }

    /// <summary>Null if a node reads the call as it is.</summary>
    private static string? OfCall(Syntax call)
    {
        if (IsMeantAsComparison(call))
        {
            return null;
        }

        // A node also expects the variable first.
        bool isMisread = call.Operands.Where(IsReadAsComparison).Any() || NamesVariable(call);
        return call.Value switch
        {
            "Surv" when isMisread || call.Operands.Length > 3 => OfSurvival(Match(call)),
            "scale" when isMisread || call.Operands.Length > 1 => OfScale(Match(call)),
            "as.numeric" or "as.double" => OfNumber(Match(call), isMisread),
            "relevel" => OfReference(call, isMisread),
            "cut" when isMisread || HasUnnamedOptions(call) => WithNamedOptions(Match(call)),
            "factor" or "ns" when isMisread => WithNamedOptions(Match(call)),
            "strata" or "c" when isMisread => OfList(Match(call)),
            _ when isMisread => InOrder(Match(call)),
            _ => null,
        };

        bool IsReadAsComparison(Syntax operand, int position) =>
            operand.Kind == SyntaxKind.Argument && ComparisonArguments.IsOne(call.Value, position);
    }

    private static bool NamesVariable(Syntax call) =>
        ComparisonArguments.IsOne(call.Value, position: 0) && Array.Exists(call.Operands, operand => operand.Argument("x") is not null);

    /// <summary>
    /// Whether the call has the SQL habit of <c>ifelse(arm = "drug", 1, 0)</c> or <c>Surv(days, status = 2)</c>: a name and a constant
    /// where a condition belongs. It has no meaning in R, and programs rely on the comparison, so that stays.
    /// </summary>
    private static bool IsMeantAsComparison(Syntax call)
    {
        Syntax? condition = (call.Value, call.Operands) switch
        {
            ("ifelse", [var test, _, _]) => test,
            ("I" or "as.numeric" or "factor" or "as.factor" or "strata", [var only]) => only,
            ("Surv", [_, _] or [_, _, _]) => call.Operands[^1],
            _ => null,
        };
        if (condition is not { Kind: SyntaxKind.Argument } || call.Operands.Count(operand => operand.Kind == SyntaxKind.Argument) > 1)
        {
            return false;
        }

        var compared = FirstOf(condition.Operands[0]);
        return call.Value switch
        {
            "ifelse" when Abbreviates("yes") || Abbreviates("no") => false,
            "ifelse" when !Abbreviates("test") => IsConstant(compared) || compared.Kind == SyntaxKind.Name,
            "Surv" when Abbreviates("origin") || Abbreviates("type") => false,
            _ => IsConstant(compared),
        };

        bool Abbreviates(string parameter) => parameter.StartsWith(condition.Value, StringComparison.Ordinal);
    }

    /// <summary>The part before any further conditions, as in <c>"drug" and age > 50</c>.</summary>
    private static Syntax FirstOf(Syntax value) => value.IsOperator("and") || value.IsOperator("or") ? FirstOf(value.Operands[0]) : value;

    private static bool IsConstant(Syntax value) =>
        value switch
        {
            { Kind: SyntaxKind.Number or SyntaxKind.Text } => true,
            { Kind: SyntaxKind.Name } => bool.TryParse(value.Value, out _),
            _ => value is { Kind: SyntaxKind.Operator, Value: "-", Operands: [{ Kind: SyntaxKind.Number }] },
        };

    private static MatchedArguments Match(Syntax call) => Signature.Of(call.Value)!.Match(call);

    private static string CallOf(string function, params IEnumerable<string> arguments) => $"{function}({string.Join(", ", arguments)})";

    /// <summary>An argument without a name. A comparison such as <c>a = 1</c> gets parentheses, or it would become a name.</summary>
    private static string Unnamed(Syntax value)
    {
        bool beginsWithName = value.Descendants.Any(part => part.IsOperator("=") && part.Start == value.Start);
        return beginsWithName ? $"({TextOf(value)})" : TextOf(value);
    }

    private static string InOrder(MatchedArguments arguments)
    {
        string[] parameters = Signature.Of(arguments.Call.Value)!.Leading;
        int count = 1 + Array.FindLastIndex(parameters, arguments.IsGiven);
        return CallOf(arguments.Call.Value, parameters[..count].Select(parameter => Unnamed(arguments[parameter])));
    }

    /// <summary>A node takes every unnamed argument of <c>cut</c> for edges, whereas R's follow one list of them.</summary>
    private static bool HasUnnamedOptions(Syntax cut)
    {
        Syntax[] unnamed = Array.FindAll(cut.Operands[1..], operand => operand.Kind != SyntaxKind.Argument);
        bool namesEdges = Array.Exists(cut.Operands, operand => operand is { Kind: SyntaxKind.Argument, Value: ['b', ..] });
        return namesEdges ? unnamed is not [] : unnamed is [var edges, _, ..] && ConstantList.IsOne(edges);
    }

    private static string WithNamedOptions(MatchedArguments arguments)
    {
        var options = arguments.Given.Where(given => given.Parameter != "x").Select(given => $"{given.Parameter} = {TextOf(given.Value)}");
        return CallOf(arguments.Call.Value, [Unnamed(arguments["x"]), .. options]);
    }

    /// <summary>The names in <c>c</c> and <c>strata</c> only label the values.</summary>
    private static string OfList(MatchedArguments arguments)
    {
        arguments.Refuse("for blanks as a stratum, write addNA(x)", "na.group", "shortlabel", "sep");
        return CallOf(arguments.Call.Value, arguments.Rest.Select(Unnamed));
    }

    private static string OfSurvival(MatchedArguments arguments)
    {
        Syntax?[] given = [arguments["time"], arguments.Find("time2"), arguments.Find("event")];
        Syntax[] parts = [.. given.OfType<Syntax>()];
        string usualType = parts.Length == 3 ? "counting" : "right";
        if (arguments.Text("type") is { } type && (type == "" || !usualType.StartsWith(type, StringComparison.Ordinal)))
        {
            throw arguments.Error(
                $"the type \"{type}\" is not supported here; times are right-censored, as in Surv(time, event) or Surv(start, time, event)"
            );
        }

        if (arguments.Find("origin") is not (null or { Kind: SyntaxKind.Number, Value: "0" }))
        {
            throw arguments.Error("the argument 'origin' is not supported; subtract it from the times");
        }

        return CallOf("Surv", parts.Select(Unnamed));
    }

    private static string OfScale(MatchedArguments arguments)
    {
        var x = arguments["x"];
        var center = arguments.Find("center");
        var scale = arguments.Find("scale");
        if (IsPooled(center) && IsPooled(scale))
        {
            return CallOf("scale", Unnamed(x));
        }

        if (IsPooled(center) || IsPooled(scale))
        {
            throw arguments.Error(
                "only scale(x) takes its centre and scale from the pooled data; otherwise state both, as in scale(age, 60, 10) or "
                    + "scale(age, 60, FALSE)"
            );
        }

        string centred = TruthOf(center!) is false ? Operand(x) : $"({Operand(x)} - {Operand(center!)})";
        return CallOf("I", TruthOf(scale!) is false ? centred : $"{centred} / {Operand(scale!)}");

        static bool IsPooled(Syntax? option) => option is null || TruthOf(option) is true;
    }

    /// <summary>A node counts yes and no as 1 and 0, also as a factor, whose positions R gives. <c>as.integer</c> does that too.</summary>
    private static string? OfNumber(MatchedArguments arguments, bool isMisread)
    {
        var x = arguments["x"];
        if (arguments.IsGiven("units") && !(arguments.Text("units") == "days" && x.IsOperator("-")))
        {
            throw arguments.Error("the argument 'units' is supported only as \"days\" of a difference of dates; otherwise use difftime");
        }

        if (x.IsCall("factor") || x.IsCall("as.factor"))
        {
            return CallOf("as.integer", TextOf(x));
        }

        return isMisread || arguments.IsGiven("units") ? CallOf(arguments.Call.Value, Unnamed(x)) : null;
    }

    /// <summary>A node takes <c>ref = 2</c> for the category 2, and <c>ref = 2L</c> for the second one, as R does with both.</summary>
    private static string? OfReference(Syntax call, bool isMisread)
    {
        if (call.Operands is [_, var last] && (last.Argument("reference") is not null || last.IsCall("Treatment")))
        {
            // The spelling of patsy, in which a number is a category.
            return null;
        }

        var arguments = Match(call);
        if (arguments.Find("ref") is { Kind: SyntaxKind.Number, IsRInteger: false, Value: not "0" } position)
        {
            return CallOf("relevel", Unnamed(arguments["x"]), $"ref = {position.Value}L");
        }

        return isMisread ? WithNamedOptions(arguments) : null;
    }

    /// <summary>Each power becomes a term of its own, and so passes the disclosure rules as one.</summary>
    private static string OfPolynomial(MatchedArguments arguments)
    {
        arguments.Refuse("write poly(x, 2, raw = TRUE)", "coefs");
        if (arguments.Find("raw") is not { } raw || TruthOf(raw) is not true)
        {
            throw arguments.Error("orthogonal polynomials need the pooled data; add raw = TRUE, which gives the same fitted values");
        }

        Syntax[] degrees = [.. arguments.Rest.Append(arguments.Find("degree")).OfType<Syntax>()];
        if (
            degrees is not [{ Kind: SyntaxKind.Number } given]
            || !int.TryParse(given.Value, out int degree)
            || degree is < 1 or > MaxDegree
        )
        {
            throw arguments.Error($"a polynomial takes one variable and a degree from 1 to {MaxDegree}, as in poly(age, 2, raw = TRUE)");
        }

        var x = arguments["x"];
        string linear = x.Kind == SyntaxKind.Name ? x.Source : CallOf("I", Unnamed(x));
        var powers = Enumerable.Range(2, degree - 1).Select(power => CallOf("I", $"{Operand(x)}^{power}"));
        return $"({string.Join(" + ", powers.Prepend(linear))})";
    }

    private static string Operand(Syntax value) => value.Kind == SyntaxKind.Operator ? $"({TextOf(value)})" : TextOf(value);

    private static bool? TruthOf(Syntax option) => option.Kind == SyntaxKind.Name ? Keywords.TruthOf(option.Value) : null;
}
