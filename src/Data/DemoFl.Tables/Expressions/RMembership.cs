using System.Globalization;
using System.Text;

namespace DemoFl.Tables.Expressions;

/// <summary>
/// Writes out R's <c>x %in% c(...)</c> as <c>not missing(x) and x in [...]</c>. In R it is false for a blank, and binds more tightly
/// than arithmetic. A node reads it as <c>in</c>, which does neither, so a new job gets the explicit text.
/// </summary>
internal sealed class RMembership
{
    private readonly string _text;

    private RMembership(string text) => _text = text;

    public static bool IsIn(string text) => text.Contains(ExpressionParser.RMembership, StringComparison.Ordinal);

    /// <summary>Rewrites a formula, or a list of expressions or definitions. Everything else in it keeps its spelling.</summary>
    /// <exception cref="ExpressionException">The text has the operator, and is malformed or becomes too long.</exception>
    public static string WriteOut(string text) =>
        IsIn(text) ? new RMembership(text).Splice(0, text.Length, ExpressionParser.ParseAsR(text)) : text;

    private static bool IsMembership(Syntax node) => node is { Kind: SyntaxKind.Operator, Value: ExpressionParser.RMembership };

    private static bool IsNa(Syntax node) => node.Kind == SyntaxKind.Name && Keywords.IsMissing(node.Source);

    private static bool ReadsColumn(Syntax node) =>
        node.Kind == SyntaxKind.Name ? Keywords.TruthOf(node.Value) is null : Array.Exists(node.Operands, ReadsColumn);

    private static IEnumerable<Syntax> ItemsOf(Syntax list) =>
        list.IsCall("c") || (list.IsCall("as.Date") && list.Operands is [_]) ? list.Operands.SelectMany(ItemsOf) : [list];

    /// <summary>The integers of a range such as <c>1:3</c>; otherwise the item itself.</summary>
    private static IEnumerable<string> ValuesOf(Syntax item)
    {
        if (ReadsColumn(item))
        {
            throw item.Error(
                "%in% takes a list of values, and a category needs quotes; to compare two columns of a row, write == or in [...]"
            );
        }

        if (item is not { Kind: SyntaxKind.Operator, Value: ":", Operands: [var from, var to] })
        {
            return [item.Source];
        }

        var invariant = CultureInfo.InvariantCulture;
        bool hasFirst = short.TryParse(from.Source.TrimEnd('L'), invariant, out short first);
        bool hasLast = short.TryParse(to.Source.TrimEnd('L'), invariant, out short last);
        if (!hasFirst || !hasLast)
        {
            throw item.Error("a range takes two small integers, such as 1:3; otherwise compare with >= and <=");
        }

        return Enumerable.Range(Math.Min(first, last), Math.Abs(last - first) + 1).Select(value => value.ToString(invariant));
    }

    /// <summary>A part of the text, with each of the nodes in it rewritten.</summary>
    private string Splice(int start, int end, Syntax[] nodes)
    {
        var result = new StringBuilder();
        int position = start;
        foreach (var node in nodes)
        {
            string rewritten = TextOf(node);
            result.Append(_text, position, node.Start - position);
            result.Append(IsMembership(node) && !StandsAlone(node) ? $"({rewritten})" : rewritten);
            position = node.Start + node.Source.Length;
        }

        return Bounded(result.Append(_text, position, end - position).ToString());
    }

    private string TextOf(Syntax node)
    {
        if (!IsMembership(node))
        {
            return Splice(node.Start, node.Start + node.Source.Length, node.Operands);
        }

        string value = TextOf(node.Operands[0]);
        string operand = node.Operands[0].Kind == SyntaxKind.Operator ? $"({value})" : value;
        Syntax[] items = [.. ItemsOf(node.Operands[1])];
        string list = string.Join(", ", items.Where(item => !IsNa(item)).SelectMany(ValuesOf));
        if (list is "")
        {
            return $"missing({value})";
        }

        string ofBlanks = Array.Exists(items, IsNa) ? $"missing({value}) or" : $"not missing({value}) and";
        return Bounded($"{ofBlanks} {operand} in [{list}]");
    }

    /// <summary>Whether no operator is next to a node, so that it needs no parentheses.</summary>
    private bool StandsAlone(Syntax node)
    {
        var before = _text.AsSpan(0, node.Start).TrimEnd();
        var after = _text.AsSpan(node.Start + node.Source.Length).TrimStart();
        bool beginsItem = before is [] or [.., '(' or ',' or ';'];
        bool endsItem = after is [] or [')' or ',' or ';', ..];
        return beginsItem && endsItem;
    }

    /// <summary>Each level of nesting doubles the text, so it is checked at every level.</summary>
    private string Bounded(string rewritten) =>
        rewritten.Length <= ExpressionParser.MaxLength
            ? rewritten
            : throw new ExpressionException(
                _text,
                $"it is longer than {ExpressionParser.MaxLength} characters once %in% is written out; compare a range with >= and <="
            );
}
