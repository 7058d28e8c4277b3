using System.Text.RegularExpressions;

namespace DemoFl.Tables.Expressions;

/// <summary>R's functions of texts, for codes such as ICD-10. They read the schema's labels, once, and never a cell's own text.</summary>
internal static partial class CategoryLabels
{
    /// <summary>Patterns have no repetition, so only their groups could make matching slow.</summary>
    private const int MaxGroups = 2;

    /// <summary>Null for any other function.</summary>
    public static RowExpression? Bind(ExpressionScope scope, MatchedArguments arguments)
    {
        return arguments.Call.Value switch
        {
            "startsWith" => Test("x", label => label.StartsWith(TextOf(arguments, "prefix"), StringComparison.Ordinal)),
            "endsWith" => Test("x", label => label.EndsWith(TextOf(arguments, "suffix"), StringComparison.Ordinal)),
            "str_detect" => Test("string", PatternOf(arguments).IsMatch),
            "str_starts" => Test("string", new Regex($"^({PatternOf(arguments)})").IsMatch),
            "grepl" => FalseIfMissing(Test("x", PatternOf(arguments).IsMatch)),
            "substr" => Substring(scope, arguments, "x", "start", "stop"),
            "substring" => Substring(scope, arguments, "text", "first", "last"),
            "str_sub" => Substring(scope, arguments, "string", "start", "end"),
            _ => null,
        };

        RowExpression Test(string parameter, Func<string, bool> matches) =>
            Matching(Categories(scope, arguments[parameter]), matches, arguments);
    }

    private static RowExpression Matching(RowExpression x, Func<string, bool> matches, MatchedArguments arguments)
    {
        bool[] byLevel = [.. x.Levels.Select(matches)];
        if (!byLevel.Contains(true))
        {
            throw arguments.Error($"it matches none of the categories {Factors.Listed(x)}");
        }

        return ExpressionOperators.Map(FieldType.YesNo, x, level => byLevel[(int)level] ? 1 : 0);
    }

    private static RowExpression FalseIfMissing(RowExpression test) => new(FieldType.YesNo, row => test.Evaluate(row) == 1 ? 1 : 0);

    private static RowExpression Substring(ExpressionScope scope, MatchedArguments arguments, string text, string from, string to)
    {
        var x = Categories(scope, arguments[text]);
        double first = scope.Constant(arguments[from]);
        double last = scope.Constant(arguments[to]);
        if (first < 1 || last < first || !double.IsInteger(first) || !double.IsInteger(last))
        {
            throw arguments.Error("the positions must be whole numbers that count from 1, as in substr(code, 1, 3)");
        }

        string[] parts = [.. x.Levels.Select(Part)];
        var levels = parts.Distinct().Order(TextOrder.Comparer);
        return FactorLevels.Relabel(x, parts, [.. levels]) with { Origin = LevelOrigin.Texts, IsOrdered = false };

        string Part(string label)
        {
            var upToLast = label.EnumerateRunes().Take((int)last);
            return string.Concat(upToLast.Skip((int)first - 1));
        }
    }

    private static RowExpression Categories(ExpressionScope scope, Syntax argument)
    {
        var x = scope.Bind(argument);
        if (x.Type != FieldType.Category || x.Origin is LevelOrigin.Range or LevelOrigin.Labels)
        {
            throw argument.Error("a function of texts needs a column of categories; otherwise compare the values, or list them with %in%");
        }

        if (x.Levels.Contains(DoubtfulValues.Other))
        {
            const string Remedy = "name each code in the schema's categories, or list the known ones with %in%";
            throw argument.Error($"the rows of the category \"{DoubtfulValues.Other}\" have lost their codes; {Remedy}");
        }

        return x;
    }

    private static string TextOf(MatchedArguments arguments, string parameter) =>
        arguments.Text(parameter) ?? throw arguments.Error($"the argument '{parameter}' is missing");

    /// <summary>Accepts only the notation that means the same in R's, stringr's and .NET's regular expressions.</summary>
    private static Regex PatternOf(MatchedArguments arguments)
    {
        arguments.Refuse("write the pattern so that it needs no option", "ignore.case", "perl", "fixed", "negate");
        string written = TextOf(arguments, "pattern");
        string pattern = Escape().Replace(written, escape => escape.Value.EndsWith('d') ? "[0-9]" : "[.]");
        if (!SimplePattern().IsMatch(pattern) || pattern.Count('(') > MaxGroups)
        {
            const string Parts = @"letters, digits, ^, $, ., \\., \\d, |, lists such as [0-4] and two groups such as (C50|C34)";
            throw arguments.Error($"a pattern can have only {Parts}; otherwise list the categories with %in%");
        }

        try
        {
            return new Regex(pattern);
        }
        catch (RegexParseException)
        {
            throw arguments.Error("the pattern has a parenthesis without its partner, or a range that runs backwards");
        }
    }

    /// <summary>A dot or a digit, with two backslashes as in R's source, or with one as in the text's value.</summary>
    [GeneratedRegex(@"\\{1,2}[.d]")]
    private static partial Regex Escape();

    [GeneratedRegex(@"\A([\w ^$.|()/,-]|\[\^?([A-Za-z0-9.]|[0-9]-[0-9]|[A-Z]-[A-Z]|[a-z]-[a-z])+\])+\z")]
    private static partial Regex SimplePattern();
}
