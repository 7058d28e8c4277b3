using System.Text;

namespace DemoFl.Tables.Expressions;

internal enum SyntaxKind
{
    Number,
    Text,
    Name,
    Call,
    Operator,

    /// <summary>A named argument of a call. Its only operand is the value.</summary>
    Argument,
}

/// <summary>A node of a parsed expression or formula, before names and types are checked.</summary>
/// <param name="Kind">The kind of node.</param>
/// <param name="Value">The literal, name, function or operator, in one spelling.</param>
/// <param name="Source">The text that the node was parsed from.</param>
/// <param name="Operands">The operands or arguments. A list in brackets is a call of <c>c</c>, as in R.</param>
internal sealed record Syntax(SyntaxKind Kind, string Value, string Source, params Syntax[] Operands)
{
    /// <summary>The position of <see cref="Source"/> in the parsed text.</summary>
    public int Start { get; init; }

    public int Depth { get; } = 1 + Operands.Select(operand => operand.Depth).DefaultIfEmpty().Max();

    /// <summary>The items of a list; otherwise the node itself.</summary>
    public Syntax[] Items => IsCall("c") ? Operands : [this];

    /// <summary>The conditions that are joined by <c>and</c>; otherwise the node itself.</summary>
    public IEnumerable<Syntax> Conjuncts =>
        this is { Kind: SyntaxKind.Operator, Value: "and" } ? Operands.SelectMany(operand => operand.Conjuncts) : [this];

    /// <summary>The node and all nodes below it.</summary>
    public IEnumerable<Syntax> Descendants => Operands.SelectMany(operand => operand.Descendants).Prepend(this);

    /// <summary>For a name that begins an argument <c>name = ...</c> which is read as a comparison, the function; otherwise null.</summary>
    public string? ComparedIn { get; init; }

    /// <summary>Whether it is a number with R's suffix for integers, as in <c>2L</c>.</summary>
    public bool IsRInteger => Kind == SyntaxKind.Number && Source.EndsWith('L');

    /// <summary>The text, in parentheses if an operator next to it could take it apart.</summary>
    public string AsOperand => Kind == SyntaxKind.Operator ? $"({Source})" : Source;

    public static Syntax Keyword(string name) => new(SyntaxKind.Name, name, name);

    public static Syntax Binary(Syntax left, string symbol, Syntax right) =>
        new(SyntaxKind.Operator, symbol, $"{left.AsOperand} {symbol} {right.AsOperand}", left, right);

    public static Syntax Not(Syntax condition) => new(SyntaxKind.Operator, "not", $"not {condition.AsOperand}", condition);

    public static Syntax Call(string function, params Syntax[] arguments)
    {
        string list = string.Join(", ", arguments.Select(argument => argument.Source));
        return new(SyntaxKind.Call, function, $"{function}({list})", arguments);
    }

    public bool IsCall(string function) => Kind == SyntaxKind.Call && Value == function;

    public bool IsOperator(string symbol) => Kind == SyntaxKind.Operator && Value == symbol;

    public bool IsName(string name) => Kind == SyntaxKind.Name && Value == name;

    /// <summary>The value of an argument with exactly this name; null for any other node.</summary>
    public Syntax? Argument(string name) => Kind == SyntaxKind.Argument && Value == name ? Operands[0] : null;

    /// <summary>The text of a parsed node, with other texts in place of its operands.</summary>
    public string WithOperands(Func<Syntax, string> textOf)
    {
        var text = new StringBuilder();
        int copied = 0;
        foreach (var operand in Operands)
        {
            int start = operand.Start - Start;
            text.Append(Source[copied..start]);
            text.Append(textOf(operand));
            copied = start + operand.Source.Length;
        }

        return text.Append(Source[copied..]).ToString();
    }

    public ExpressionException Error(string problem) => new(Source, problem);
}
