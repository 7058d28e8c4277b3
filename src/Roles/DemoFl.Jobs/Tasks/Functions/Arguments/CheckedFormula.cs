using System.Text.RegularExpressions;
using DemoFl.Tables.Expressions;

namespace DemoFl.Jobs;

/// <summary>
/// Parses a formula that a site function may evaluate, and writes it anew from the accepted tokens. It takes the part of the studies'
/// grammar that can call only the functions listed here. The tokens keep their order and their brackets, which a <see cref="Syntax"/>
/// would lose, so R and patsy each apply their own precedence to the formula that the analyst wrote.
/// </summary>
internal sealed partial class CheckedFormula
{
    /// <summary>The functions whose later arguments may be lists of constants.</summary>
    private static readonly string[] TakeLists = ["bs", "cut", "factor", "ns", "splines::bs", "splines::ns"];

    /// <summary>
    /// The functions whose first argument decides the length of their result. It must depend on a column, or R would recycle that result
    /// over the rows, and so weight them by their positions.
    /// </summary>
    private static readonly string[] TakeColumns = [.. TakeLists, "Surv", "ifelse", "poly"];

    /// <summary>None of these evaluates a text, looks up a function by its name, or selects a row by its position.</summary>
    private static readonly string[] Functions =
    [
        .. TakeColumns,
        .. "I abs ceiling exp floor log log10 log1p log2 pmax pmin round sqrt np.abs np.exp np.log np.log10 np.log1p np.log2".Split(' '),
        .. "np.sqrt C Treatment as.factor as.numeric center cluster is.na offset relevel scale strata".Split(' '),
    ];

    private static readonly string[] ArgumentNames =
    [
        .. "Boundary.knots base breaks center degree df digits event include.lowest knots labels levels lower_bound".Split(' '),
        .. "raw ref reference right scale time time2 upper_bound".Split(' '),
    ];

    private static readonly string[] Operators = "+ - * / ^ ** : == != < <= > >= & | %in%".Split(' ');
    private static readonly string[] Constants = ["TRUE", "FALSE", "True", "False", "Inf", "NA"];

    private readonly PlainNames _names;
    private readonly string[] _tokens;
    private int _next;
    private int _depth;
    private int _variables;

    private CheckedFormula(string text, PlainNames names)
    {
        _names = names;
        _tokens = [.. Token().Matches(text).Select(match => match.Value)];
    }

    /// <summary>Empty at the end.</summary>
    private string Next => _tokens.ElementAtOrDefault(_next) ?? "";

    private string AfterNext => _tokens.ElementAtOrDefault(_next + 1) ?? "";

    /// <summary>The formula in the node's own spelling. Its left side may be empty.</summary>
    /// <exception cref="FormatException">It is outside the grammar. The message may quote the text.</exception>
    public static string Render(string text, PlainNames names)
    {
        if (text.Length > ExpressionParser.MaxLength)
        {
            throw new FormatException($"there can be at most {ExpressionParser.MaxLength} characters in a formula");
        }

        string rendering = new CheckedFormula(text, names).Formula();

        // The studies' parser knows the operators' precedence, and needs an outcome.
        ExpressionParser.ParseWithArguments(rendering.StartsWith('~') ? $"y {rendering}" : rendering);
        return rendering;
    }

    /// <summary>Any other character is a token of its own, which no rule accepts.</summary>
    [GeneratedRegex(
        """
            ([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?
            | (splines::)?\p{L}[\p{L}\p{M}0-9_.]*
            | "[^"]*" | '[^']*' | `[^`]*`
            | [<>=!]= | \*\* | %in% | [^\x20\t\r\n]
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Token();

    private static bool IsNumber(string token) => token is [>= '0' and <= '9', ..] or ['.', _, ..];

    private static bool IsQuoted(string token) => token is ['"' or '\'', _, ..];

    private string Formula()
    {
        // Pasted behind a name, a bracket would call the function of that name.
        if (Next == "(")
        {
            throw new FormatException("a formula cannot begin with a bracket; write the outcome as I(...)");
        }

        string response = Next == "~" ? "" : $"{Expression(isInCall: false)} ";
        Require("~");
        string terms = Expression(isInCall: false);
        return Next == "" ? $"{response}~ {terms}" : throw Expected("an operator");
    }

    private string Expression(bool isInCall)
    {
        if (++_depth > ExpressionParser.MaxDepth)
        {
            throw new FormatException($"its brackets are nested more than {ExpressionParser.MaxDepth} deep");
        }

        string text = Signed(isInCall);
        while (Operators.Contains(Next))
        {
            string symbol = Take();
            if (symbol == ":" && isInCall)
            {
                throw new FormatException("inside a call, ':' is a range of numbers; list them, as in c(1, 2, 3)");
            }

            string operand = symbol == "%in%" ? Members() : Signed(isInCall);
            text += symbol == ":" ? $":{operand}" : $" {symbol} {operand}";
        }

        _depth--;
        return text;
    }

    /// <summary>R's <c>^</c> and <c>:</c> bind more tightly than <c>%in%</c>, and would take the list as their operand.</summary>
    private string Members()
    {
        string list = List();
        return Next is "^" or "**" or ":" ? throw Expected("another operator") : list;
    }

    private string Signed(bool isInCall)
    {
        string sign = Next is "-" or "!" ? Take() : "";
        return sign + Operand(isInCall);
    }

    private string Operand(bool isInCall)
    {
        if (TakeIf("("))
        {
            string inner = Expression(isInCall);
            Require(")");
            return $"({inner})";
        }

        if (IsNumber(Next) || IsQuoted(Next) || Constants.Contains(Next))
        {
            return Constant();
        }

        if (Next is ['`', _, ..])
        {
            return $"`{QuotedColumn()}`";
        }

        if (Next == "" || !char.IsLetter(Next[0]))
        {
            throw Expected("a column, a number or a text in quotes");
        }

        if (AfterNext != "(")
        {
            return Variable();
        }

        return Next == "Q" ? PatsyColumn() : Call();
    }

    /// <summary>Python's patsy writes <c>Q("blood pressure")</c> for a name that is not plain.</summary>
    private string PatsyColumn()
    {
        Require("Q");
        Require("(");
        if (!IsQuoted(Next) || _names.IsPlain(Next[1..^1]))
        {
            throw Expected("a quoted name of a column that is not plain");
        }

        string name = QuotedColumn();
        Require(")");
        return $"Q(\"{name}\")";
    }

    /// <summary>The name between backticks or quotes. It has no character that could end them.</summary>
    private string QuotedColumn()
    {
        string name = Take()[1..^1];
        _variables++;
        if (name.Any(letter => letter is '`' or '"' or '\\' || char.IsControl(letter)))
        {
            throw new FormatException($"'{name}' is not allowed there; give the column a plain name with the job key derive");
        }

        return _names.IsColumn(name) ? name : throw new FormatException(_names.WhyNoColumn(name));
    }

    private string Variable()
    {
        string name = Take();
        _variables++;
        if (!_names.IsPlain(name))
        {
            throw new FormatException($"'{name}' is not plain; put it in backticks, or for patsy in Q(\"...\"); {PlainNames.Rule}");
        }

        return _names.IsColumn(name) || !_names.HasSchema ? name : throw new FormatException($"'{name}' is no column of the table");
    }

    private string Constant()
    {
        if (IsNumber(Next) || Constants.Contains(Next))
        {
            return Take();
        }

        if (!IsQuoted(Next))
        {
            throw Expected("a number or a text in quotes");
        }

        string text = Take()[1..^1];
        return _names.IsPlain(text) ? $"\"{text}\"" : throw new FormatException($"'{text}' is not plain; {PlainNames.Rule}");
    }

    private string Call()
    {
        string function = Take();
        if (!Functions.Contains(function))
        {
            throw new FormatException($"{function}() is not allowed there; compute such a column with the job key derive");
        }

        Require("(");
        List<string> arguments = [FirstArgument(function)];
        int countedVariables = _variables;
        while (TakeIf(","))
        {
            // R's C() would call the function that a text names as its contrasts.
            if (function == "C" && Next != "Treatment")
            {
                throw Expected("Treatment(...)");
            }

            arguments.Add(function == "C" ? Call() : Argument(TakeLists.Contains(function)));
        }

        // A function such as as.numeric ignores its later arguments, so a column there leaves the result a constant.
        _variables = function is "pmin" or "pmax" ? _variables : countedVariables;
        Require(")");
        return $"{function}({string.Join(", ", arguments)})";
    }

    private string FirstArgument(string function)
    {
        // After a named argument, R would take the next one for the first.
        bool isFirstParameter = AfterNext != "=" || (function, Next) is ("Surv", "time");
        int earlierVariables = _variables;
        string argument = Argument(takesList: false);
        _variables = isFirstParameter ? _variables : earlierVariables;
        if (TakeColumns.Contains(function) && _variables == earlierVariables)
        {
            throw new FormatException($"the first argument of {function}() must use a column, and have no name");
        }

        return argument;
    }

    private string Argument(bool takesList)
    {
        string name = "";
        if (AfterNext == "=")
        {
            name = ArgumentNames.Contains(Next) ? $"{Take()} = " : throw new FormatException($"'{Next}' is not allowed there");
            Require("=");
        }

        bool isList = takesList && (Next == "[" || (Next == "c" && AfterNext == "("));
        return name + (isList ? List() : Expression(isInCall: true));
    }

    /// <summary>A list is no operand, because R would recycle it over the rows, and so weight them by their positions.</summary>
    private string List()
    {
        bool hasBrackets = TakeIf("[");
        if (!hasBrackets)
        {
            Require("c");
            Require("(");
        }

        List<string> items = [];
        do
        {
            string sign = TakeIf("-") ? "-" : "";
            items.Add(sign + Constant());
        } while (TakeIf(","));

        Require(hasBrackets ? "]" : ")");
        string joined = string.Join(", ", items);
        return hasBrackets ? $"[{joined}]" : $"c({joined})";
    }

    private string Take() => _tokens[_next++];

    private bool TakeIf(string token)
    {
        if (Next != token)
        {
            return false;
        }

        _next++;
        return true;
    }

    private void Require(string token)
    {
        if (!TakeIf(token))
        {
            throw Expected($"'{token}'");
        }
    }

    private FormatException Expected(string what) => new(Next == "" ? $"expected {what} at the end" : $"expected {what} at '{Next}'");
}
