using System.Globalization;

namespace DemoFl.Tables.Expressions;

/// <summary>The lists of values that R writes with <c>c</c>, <c>1:3</c>, <c>seq</c> and <c>paste0</c>.</summary>
internal static class ConstantList
{
    /// <summary>Bounds the work per row, as the length of a text does for a list that is written out.</summary>
    private const int MaxItems = 1_000;

    /// <summary>The slack with which R counts the steps of a sequence.</summary>
    private const double StepTolerance = 1e-10;

    public static bool IsOne(Syntax syntax) =>
        syntax is { Kind: SyntaxKind.Call, Value: "c" or "seq" or "paste0" } || syntax.IsOperator(":");

    /// <summary>The items of a list, with ranges and inner lists written out; otherwise the node itself.</summary>
    /// <exception cref="ExpressionException">A range is malformed, or the list is too long.</exception>
    public static Syntax[] ItemsOf(ExpressionScope scope, Syntax list)
    {
        if (!IsOne(list))
        {
            return [list];
        }

        Syntax[] items = list.Value switch
        {
            "c" => [.. list.Operands.SelectMany(item => ItemsOf(scope, item))],
            "paste0" => Pasted(scope, list),
            _ => [.. Sequence(scope, list).Select(Literal)],
        };
        return items.Length <= MaxItems ? items : throw TooLong(list);
    }

    /// <summary>A list of numbers, which may be infinite.</summary>
    /// <exception cref="ExpressionException">An item is no constant number.</exception>
    public static double[] NumbersOf(ExpressionScope scope, Syntax list) =>
        Array.ConvertAll(ItemsOf(scope, list), item => NumberOf(scope, item));

    /// <summary>A list of texts, numbers or truth values as R turns them into labels, with null for <c>NA</c>.</summary>
    /// <exception cref="ExpressionException">An item is no constant.</exception>
    public static string?[] LabelsOf(ExpressionScope scope, Syntax list) =>
        Array.ConvertAll(ItemsOf(scope, list), item => LabelOf(scope, item));

    /// <inheritdoc cref="LabelsOf" path="/exception"/>
    public static string? LabelOf(ExpressionScope scope, Syntax item)
    {
        if (item.Kind == SyntaxKind.Text)
        {
            return item.Value;
        }

        if (scope.IsMissing(item))
        {
            return null;
        }

        double value = scope.Constant(item);
        if (scope.Bind(item).Type == FieldType.YesNo)
        {
            return value == 0 ? "FALSE" : "TRUE";
        }

        return TextOf(value);
    }

    public static string TextOf(double number) =>
        number.ToString(CultureInfo.InvariantCulture).Replace("Infinity", "inf", StringComparison.Ordinal);

    private static double NumberOf(ExpressionScope scope, Syntax item) =>
        item switch
        {
            { Kind: SyntaxKind.Name } when Keywords.IsInfinity(item.Value) => double.PositiveInfinity,
            { Kind: SyntaxKind.Operator, Value: "-", Operands: [var positive] } => -NumberOf(scope, positive),
            _ => scope.Constant(item),
        };

    private static Syntax Literal(double number) => new(SyntaxKind.Number, TextOf(number), TextOf(number));

    /// <summary>Labels such as <c>paste0("Q", 1:4)</c>. A shorter part is repeated.</summary>
    private static Syntax[] Pasted(ExpressionScope scope, Syntax call)
    {
        string?[][] parts = Array.ConvertAll(call.Operands, part => LabelsOf(scope, part));
        var texts = new Syntax[parts.Max(part => part.Length)];
        for (int i = 0; i < texts.Length; i++)
        {
            string text = string.Concat(parts.Select(part => part[i % part.Length] ?? "NA"));
            texts[i] = text.Length <= ExpressionParser.MaxLength ? new(SyntaxKind.Text, text, $"\"{text}\"") : throw TooLong(call);
        }

        return texts;
    }

    private static IEnumerable<double> Sequence(ExpressionScope scope, Syntax range)
    {
        var call = range.IsCall("seq") ? range : Syntax.Call("seq", range.Operands) with { Source = range.Source };
        var arguments = Signature.Of("seq")!.Match(call);
        double from = scope.Constant(arguments["from"]);
        double to = scope.Constant(arguments["to"]);
        double step = to < from ? -1 : 1;
        if (arguments.Find("length.out") is { } length)
        {
            arguments.Refuse("give either a step or a length", "by");
            step = (to - from) / (Math.Ceiling(scope.Constant(length)) - 1);
        }
        else if (arguments.Find("by") is { } by)
        {
            step = scope.Constant(by);
        }

        double steps = Math.Floor(((to - from) / step) + StepTolerance);
        if (!double.IsFinite(step) || !(steps >= 0))
        {
            throw range.Error("the steps do not lead from the first value to the last");
        }

        if (steps >= MaxItems)
        {
            throw TooLong(range);
        }

        double least = Math.Min(from, to);
        double greatest = Math.Max(from, to);
        return Enumerable.Range(0, (int)steps + 1).Select(i => Math.Clamp(from + (i * step), least, greatest));
    }

    private static ExpressionException TooLong(Syntax list) => list.Error($"a list has at most {MaxItems:N0} values");
}
