using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables.Expressions;

/// <summary>Parses expressions and model formulas by precedence climbing. Accepts the spellings of R and Python.</summary>
internal sealed partial class ExpressionParser
{
    public const int MaxLength = 2_000;
    public const int MaxDepth = 100;

    /// <summary>R's operator. Only <see cref="ParseAsR"/> tells it from <c>in</c>.</summary>
    public const string RMembership = "%in%";

    /// <summary>A sum is as deep as it is long, and a formula may list 100 terms.</summary>
    private const int MaxTreeDepth = MaxDepth + 20;

    private const int NotPrecedence = 4;
    private const int Comparison = 5;
    private const int Power = 10;

    private readonly string _text;
    private readonly bool _defines;
    private Match _token;
    private int _end;
    private int _nesting;

    /// <summary>The <see cref="Syntax.ComparedIn"/> of the name that is read next.</summary>
    private string? _comparedIn;

    private ExpressionParser(string text, bool defines)
    {
        _text = text;
        _defines = defines;
        _token = Token().Match(text);
    }

    private bool IsR { get; init; }

    /// <summary>Whether <c>name = value</c> is an argument in every call, and not only where stored texts have it so.</summary>
    private bool NamesAllArguments { get; init; }

    private string Symbol =>
        _token.Groups["token"].Value switch
        {
            "&" or "&&" or "AND" => "and",
            "|" or "||" or "OR" => "or",
            "!" or "NOT" => "not",
            "IN" => "in",
            RMembership when !IsR => "in",
            "**" => "^",
            "<>" => "!=",
            var other => other,
        };

    private int Start => _token.Success ? _token.Groups["token"].Index : _text.Length;

    /// <exception cref="ExpressionException">The text is not one expression.</exception>
    public static Syntax Parse(string text) =>
        ParseList(text) is [var one] ? one : throw new ExpressionException(text, "expected one expression");

    /// <summary>Parses expressions separated by commas or semicolons.</summary>
    /// <param name="text">The list.</param>
    /// <param name="defines">Whether a leading <c>name =</c> takes the whole rest of an item, rather than being a comparison.</param>
    /// <exception cref="ExpressionException">The text is malformed, too long or too deeply nested.</exception>
    public static Syntax[] ParseList(string text, bool defines = false) => new ExpressionParser(text, defines).All();

    /// <summary>The expressions or definitions of a list; none if it is malformed, as a column's name with spaces is.</summary>
    public static Syntax[] ItemsOrNone(string text)
    {
        try
        {
            return ParseList(text, defines: true);
        }
        catch (ExpressionException)
        {
            return [];
        }
    }

    /// <summary>Parses a list of expressions or definitions in which <c>%in%</c> binds more tightly than arithmetic, as in R.</summary>
    /// <exception cref="ExpressionException">The text is malformed, too long or too deeply nested.</exception>
    public static Syntax[] ParseAsR(string text) => new ExpressionParser(text, defines: true) { IsR = true }.All();

    /// <summary>The same, where every <c>name = value</c> in a call is an argument, too.</summary>
    /// <exception cref="ExpressionException">The text is malformed, too long or too deeply nested.</exception>
    public static Syntax[] ParseWithArguments(string text) =>
        new ExpressionParser(text, defines: true) { IsR = true, NamesAllArguments = true }.All();

    private static int PrecedenceOf(string symbol) =>
        symbol switch
        {
            "~" => 1,
            "or" => 2,
            "and" => 3,
            "=" or "==" or "!=" or "<" or "<=" or ">" or ">=" or "in" or "not" => Comparison,
            "+" or "-" => 6,
            "*" or "/" => 7,
            RMembership or "%%" or "%/%" => 8,
            ":" => 9,
            "^" => Power,
            _ => 0,
        };

    [GeneratedRegex(
        """
            \G\s*(?<token>
                (?<number>([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?) L?
              | (?<package>\p{L}[\w.]*::)? (?<name>\.?[\p{L}_][\w.]*|\.) | `(?<name>[^`]+)`
              | "(?<text>[^"]*)" | '(?<text>[^']*)'
              | [<>=!]= | <> | && | \|\| | \|> | \*\* | %[\w/>*]*% | \S)
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Token();

    private Syntax[] All()
    {
        if (_text.Length > MaxLength)
        {
            string hint = _text.Contains('~', StringComparison.Ordinal) ? "; in a formula, a dot stands for all other columns" : "";
            throw new ExpressionException(_text, $"it is longer than {MaxLength} characters{hint}");
        }

        return ListUntil("", _ => IsDefinition() ? Definition() : Expression(1));
    }

    /// <param name="closing">The symbol that ends the list; empty for the end of the text.</param>
    /// <param name="readItem">Reads an item, given its position.</param>
    private Syntax[] ListUntil(string closing, Func<int, Syntax> readItem)
    {
        var items = new List<Syntax>();
        do
        {
            items.Add(readItem(items.Count));
        } while (Take(",") || Take(";"));
        return Take(closing)
            ? [.. items]
            : throw Expected(closing == "" ? "an operator (put a name with spaces in `backticks`)" : $"'{closing}'");
    }

    private bool IsDefinition() => _defines && _token.Groups["name"].Success && IsBeforeEquals();

    private bool IsBeforeEquals() => _token.NextMatch().Groups["token"].Value == "=";

    private Syntax Call(string function, int start)
    {
        if (UnsupportedNotation.OfStatement(function) is { } problem)
        {
            throw new ExpressionException(_text, problem);
        }

        if (Symbol == ")")
        {
            throw new ExpressionException(_text, $"{function}() has no arguments; write out a value such as today's date");
        }

        var arguments = ListUntil(")", position => Argument(function, position));
        return Node(SyntaxKind.Call, function, start, arguments);
    }

    private Syntax Argument(string function, int position)
    {
        bool readsComparison = ComparisonArguments.IsOne(function, position);
        var key = _token.Groups["text"].Success && !readsComparison ? _token.Groups["text"] : _token.Groups["name"];
        if (!key.Success || !IsBeforeEquals())
        {
            return Expression(1);
        }

        if (readsComparison && !NamesAllArguments)
        {
            _comparedIn = function;
            return Expression(1);
        }

        int start = Start;
        Advance();
        Advance();
        return Node(SyntaxKind.Argument, key.Value, start, Expression(1));
    }

    private Syntax Definition()
    {
        int start = Start;
        var name = Operand();
        Advance();
        return Node(SyntaxKind.Operator, "=", start, name, Expression(1));
    }

    private Syntax Expression(int lowest)
    {
        if (++_nesting > MaxDepth)
        {
            throw TooDeep();
        }

        int start = Start;
        var left = Operand();
        while (Symbol is var symbol && PrecedenceOf(symbol) is var precedence && precedence >= lowest)
        {
            Advance();
            if (symbol == "not" && !Take("in") && !Take(RMembership))
            {
                throw Expected("'in'");
            }

            var right = Expression(precedence == Power ? Power : precedence + 1);
            left = Node(SyntaxKind.Operator, symbol == "not" ? "not in" : symbol, start, left, right);
            if (precedence == Comparison && PrecedenceOf(Symbol) == Comparison)
            {
                throw Expected("'and' or 'or' between two comparisons");
            }
        }

        _nesting--;
        return left;
    }

    private Syntax Operand()
    {
        int start = Start;
        string symbol = Symbol;
        var groups = _token.Groups;
        if (Take("not") || Take("-"))
        {
            return Node(SyntaxKind.Operator, symbol, start, Expression(symbol == "-" ? Power : NotPrecedence));
        }

        if (Take("(") || Take("["))
        {
            var items = ListUntil(symbol == "(" ? ")" : "]", _ => Expression(1));
            return symbol == "(" && items is [var one] ? one : Node(SyntaxKind.Call, "c", start, items);
        }

        var number = groups["number"];
        var text = groups["text"];
        var name = groups["name"];
        if (!(number.Success || text.Success || name.Success) || PrecedenceOf(symbol) > 0)
        {
            throw Expected("a column, a number or a text in quotes");
        }

        Advance();
        var invariant = CultureInfo.InvariantCulture;
        if (number.Success)
        {
            return Node(SyntaxKind.Number, double.Parse(number.Value, invariant).ToString(invariant), start);
        }

        if (text.Success)
        {
            return Node(SyntaxKind.Text, text.Value, start);
        }

        if (Take("("))
        {
            return Call(name.Value.Replace("np.", "", StringComparison.Ordinal), start);
        }

        if (groups["package"].Success)
        {
            throw Expected("'('");
        }

        var named = Node(SyntaxKind.Name, name.Value, start) with { ComparedIn = _comparedIn };
        _comparedIn = null;
        return named;
    }

    private Syntax Node(SyntaxKind kind, string value, int start, params Syntax[] operands) =>
        new Syntax(kind, value, _text[start.._end], operands) { Start = start } is { Depth: <= MaxTreeDepth } node ? node : throw TooDeep();

    private bool Take(string symbol)
    {
        bool isNext = Symbol == symbol;
        if (isNext)
        {
            Advance();
        }

        return isNext;
    }

    private void Advance()
    {
        _end = _token.Index + _token.Length;
        _token = _token.NextMatch();
    }

    private ExpressionException Expected(string what)
    {
        string place = _token.Success ? $"at character {Start + 1}" : "at the end";
        return new(_text, UnsupportedNotation.OfSymbol(Symbol) ?? $"expected {what} {place}");
    }

    private ExpressionException TooDeep() => new(_text, $"it is nested more than {MaxDepth} deep");
}
