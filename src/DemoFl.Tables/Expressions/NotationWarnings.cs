namespace DemoFl.Tables.Expressions;

/// <summary>Finds the parts of a job's or a model's texts that are read otherwise than in R.</summary>
internal static class NotationWarnings
{
    /// <summary>One for each <c>name = value</c> in a call that is read as a comparison.</summary>
    /// <param name="texts">Formulas, and lists of expressions or definitions. A null is skipped.</param>
    public static IEnumerable<Diagnostic> OfArguments(params IEnumerable<string?> texts)
    {
        var nodes = texts.OfType<string>().SelectMany(ExpressionParser.ItemsOrNone).SelectMany(item => item.Descendants);
        foreach (var node in nodes)
        {
            if (node is { Kind: SyntaxKind.Operator, Value: "=", Operands: [{ ComparedIn: { } function } name, var value] })
            {
                yield return StudyCodes.NotationReadOtherwise.Of(
                    node.Source,
                    $"In {function}(), '{node.Source}' is read as the comparison {name.Source} == {value.Source}, whereas in R it names an "
                        + "argument. If you mean the comparison, write ==. Otherwise the result is wrong: leave the name out, and start a "
                        + "new job."
                );
            }
        }
    }

    /// <summary>A warning if the node is <c>as.Date</c> of a time, from which R would drop the time of day.</summary>
    /// <param name="node">Any node.</param>
    /// <param name="scope">The columns, from the schema's file.</param>
    public static Diagnostic[] OfTimes(Syntax node, ExpressionScope scope)
    {
        if (!node.IsCall("as.Date") || scope.Bind(node.Operands[0]).Column is not { Source.Type: "datetime" })
        {
            return [];
        }

        string text = $"'{node.Source}' keeps the time of day, which R drops. For whole days, write as_date({node.Operands[0].Source}).";
        return [StudyCodes.NotationReadOtherwise.Of(node.Source, text)];
    }
}
