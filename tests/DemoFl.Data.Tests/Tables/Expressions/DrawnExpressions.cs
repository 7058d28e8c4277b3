using System.Globalization;

namespace DemoFl.Tables.Tests.Expressions;

/// <summary>Draws a table with blanks, and well-typed expressions on it in R's spelling, with few needless parentheses.</summary>
internal sealed class DrawnExpressions(int seed)
{
    public const string Schema = """
        {"fields": [
          {"name": "x", "type": "number"}, {"name": "body mass", "type": "number"}, {"name": "n", "type": "integer"},
          {"name": "flag", "type": "boolean"}, {"name": "arm", "type": "string", "categories": ["a", "b", "c"]},
          {"name": "other", "type": "string", "categories": ["a", "b", "c"]},
          {"name": "grade", "type": "string", "categories": ["1", "2", "3"]},
          {"name": "start", "type": "date"}, {"name": "end", "type": "date"}, {"name": "row", "type": "integer"}]}
        """;

    private readonly Random _random = new(seed);

    /// <summary>R's operators, from the loosest to the tightest (<c>?Syntax</c>).</summary>
    private enum Precedence
    {
        Or,
        And,
        Not,
        Comparison,
        Sum,
        Product,
        Membership,
        Sign,
        Power,
        Atom,
    }

    /// <summary>A fifth of the cells are blank. The numbers are exact in binary, and often equal each other or a constant.</summary>
    public string Table(int rows)
    {
        Func<string>[] columns =
        [
            Quarters,
            Quarters,
            Integer,
            () => OneOf("TRUE", "FALSE"),
            Letter,
            Letter,
            () => OneOf("1", "2", "3"),
            Day,
            Day,
        ];
        var lines = Enumerable.Range(0, rows).Select(row => $"{string.Join(',', columns.Select(Cell))},{row}\n");
        return $"x,body mass,n,flag,arm,other,grade,start,end,row\n{string.Concat(lines)}";

        string Cell(Func<string> draw) => _random.Next(5) == 0 ? "" : draw();
    }

    public string Next()
    {
        int depth = _random.Next(1, 5);
        return _random.Next(10) switch
        {
            < 5 => Condition(depth).Text,
            < 8 => Number(depth).Text,
            8 => Date(depth).Text,
            _ => $"cut({Binary(Atom("x"), "+", Number(depth - 1), Precedence.Sum).Text}, {Breaks()})",
        };
    }

    private static Term Atom(string text) => new(text, Precedence.Atom);

    private static Term Call(string function, params Term[] arguments) =>
        Atom($"{function}({string.Join(", ", arguments.Select(argument => argument.Text))})");

    private Term Condition(int depth) =>
        _random.Next(depth <= 0 ? 6 : 16) switch
        {
            0 => Atom(OneOf("flag", "flag", "flag", "TRUE", "FALSE")),
            1 => Compare(Atom("arm"), Atom(OneOf("other", $"\"{Letter()}\"")), "==", "!="),
            2 => Compare(Atom("grade"), Atom(OneOf("1", "2", "'3'")), "==", "!="),
            3 => Member(Atom(OneOf("arm", "other")), () => $"'{Letter()}'"),
            4 => Member(Atom("grade"), () => OneOf("1", "2", "3")),
            5 => Call("is.na", Atom(OneOf("x", "flag", "arm", "end"))),
            6 or 7 => Compare(Number(depth - 1), Number(depth - 1), "==", "!=", "<", "<=", ">", ">="),
            8 => Compare(Date(depth - 1), DateOrText(depth - 1), "==", "!=", "<", "<=", ">", ">="),
            9 => Member(Number(depth - 1), () => OneOf(Integer(), Quarters(), $"{Integer()}:{Integer()}")),
            10 => Member(Date(depth - 1), () => $"\"{Day()}\"", "as.Date"),
            11 => Member(Condition(depth - 1), () => OneOf("TRUE", "FALSE")),
            12 => Binary(Condition(depth - 1), "&", Condition(depth - 1), Precedence.And),
            13 => Binary(Condition(depth - 1), "|", Condition(depth - 1), Precedence.Or),
            14 => Call("is.na", Number(depth - 1)),
            _ => new Term($"!{Operand(Condition(depth - 1), Precedence.Not)}", Precedence.Not),
        };

    private Term Number(int depth) =>
        _random.Next(depth <= 0 ? 3 : 14) switch
        {
            0 or 1 => Atom(OneOf("x", "`body mass`", "n")),
            2 => Atom(OneOf("0", "1", "2", "0.5", "1e1", ".25")),
            3 or 4 => Binary(Number(depth - 1), OneOf("+", "-"), Number(depth - 1), Precedence.Sum),
            5 or 6 => Binary(Number(depth - 1), OneOf("*", "/"), Number(depth - 1), Precedence.Product),
            7 => new Term($"{Operand(Number(depth - 1), Precedence.Atom)}^{Operand(Number(depth - 2), Precedence.Sign)}", Precedence.Power),
            8 => new Term($"-{Operand(Number(depth - 1), Precedence.Sign)}", Precedence.Sign),
            9 => Call(OneOf("log", "log2", "log10", "log1p", "exp", "sqrt", "abs", "floor", "as.numeric"), Number(depth - 1)),
            10 => Call("ifelse", Condition(depth - 1), Number(depth - 1), Number(depth - 1)),
            11 => Binary(Date(depth - 1), "-", Date(depth - 1), Precedence.Sum),
            _ => Condition(depth - 1),
        };

    private Term Date(int depth) =>
        _random.Next(depth <= 0 ? 1 : 5) switch
        {
            0 => Atom(OneOf("start", "end")),
            1 => Binary(Date(depth - 1), OneOf("+", "-"), Atom(OneOf("n", "7")), Precedence.Sum),
            2 => Binary(Atom("n"), "+", Date(depth - 1), Precedence.Sum),
            _ => Call("ifelse", Condition(depth - 1), Date(depth - 1), DateOrText(depth - 1)),
        };

    private Term DateOrText(int depth) => _random.Next(3) == 0 ? Atom(OneOf($"\"{Day()}\"", $"as.Date('{Day()}')")) : Date(depth);

    private string Breaks() =>
        $"{OneOf("", "breaks = ")}c({OneOf("-Inf", "-1")}, 0, 1.5, {OneOf("3", "Inf")}){OneOf("", ", right = FALSE", ", right = TRUE")}";

    /// <summary>Comparisons do not associate.</summary>
    private Term Compare(Term left, Term right, params string[] symbols) =>
        new($"{Operand(left, Precedence.Sum)} {OneOf(symbols)} {Operand(right, Precedence.Sum)}", Precedence.Comparison);

    private Term Member(Term value, Func<string> item, string? conversion = null)
    {
        var items = Enumerable.Range(0, _random.Next(1, 4)).Select(_ => _random.Next(8) == 0 ? "NA" : item());
        string list = _random.Next(5) == 0 ? item() : $"c({string.Join(", ", items)})";
        list = conversion is null ? list : $"{conversion}({list})";
        return new Term($"{Operand(value, Precedence.Membership)} %in% {list}", Precedence.Membership);
    }

    private Term Binary(Term left, string symbol, Term right, Precedence precedence) =>
        new($"{Operand(left, precedence)} {symbol} {Operand(right, precedence + 1)}", precedence);

    private string Operand(Term term, Precedence least) => term.Precedence < least || _random.Next(10) == 0 ? $"({term.Text})" : term.Text;

    private string OneOf(params string[] choices) => choices[_random.Next(choices.Length)];

    private string Letter() => OneOf("a", "b", "c");

    private string Integer() => _random.Next(-2, 5).ToString(CultureInfo.InvariantCulture);

    private string Quarters() => (_random.Next(-6, 13) / 4.0).ToString(CultureInfo.InvariantCulture);

    private string Day() => new DateOnly(2020, 2, 25).AddDays(_random.Next(9)).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private sealed record Term(string Text, Precedence Precedence);
}
