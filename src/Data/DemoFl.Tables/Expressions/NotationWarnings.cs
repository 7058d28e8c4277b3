namespace DemoFl.Tables.Expressions;

/// <summary>Finds the parts of a job's or a model's texts that are read otherwise than in R.</summary>
internal static class NotationWarnings
{
    /// <summary>One for each argument <c>name = value</c> that is read as a comparison. Only a stored text has one.</summary>
    /// <param name="texts">Formulas, and lists of expressions or definitions. A null is skipped.</param>
    public static IEnumerable<Diagnostic> OfArguments(params IEnumerable<string?> texts)
    {
        foreach (var node in texts.OfType<string>().SelectMany(DoubtfulNodes))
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
    /// <param name="isStored">Whether the job keeps the reading with which it began.</param>
    /// <exception cref="ExpressionException">The node is such a call, and the job is new.</exception>
    public static Diagnostic[] OfTimes(Syntax node, ExpressionScope scope, bool isStored)
    {
        if (!node.IsCall("as.Date") || scope.Bind(node.Operands[0]).Column is not { Source.Type: "datetime" })
        {
            return [];
        }

        if (!isStored)
        {
            throw node.Error($"it would keep the time of day, which R drops; for whole days, write as_date({node.Operands[0].Source})");
        }

        string text = $"'{node.Source}' keeps the time of day, which R drops. For whole days, write as_date({node.Operands[0].Source}).";
        return [StudyCodes.NotationReadOtherwise.Of(node.Source, text)];
    }

    private static IEnumerable<Syntax> DoubtfulNodes(string text)
    {
        int[] comparisons = RNotation.ComparisonsIn(text);
        return ExpressionParser.ItemsOrNone(text).SelectMany(item => item.Descendants).Where(node => !comparisons.Contains(node.Start));
    }
}
