using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>One step of a filter.</summary>
/// <param name="Text">Its spelling in the filter.</param>
/// <param name="Conditions">It removes the rows in which one of these is false. A row in which they are missing stays.</param>
internal sealed record FilterStep(string Text, RowExpression[] Conditions);

/// <summary>Splits a filter into the conditions that it joins by <c>and</c>, and applies them in their order.</summary>
internal static class FilterSteps
{
    /// <summary>The two conditions to which <c>%in%</c> is written out are one step.</summary>
    public static FilterStep[] Of(ExpressionScope scope, string filter)
    {
        if (scope.Has(filter))
        {
            return [new FilterStep(filter, [scope.Bind(filter)])];
        }

        Syntax[] parts = [.. ExpressionParser.Parse(filter).Conjuncts];
        List<FilterStep> steps = [];
        foreach (var (index, part) in parts.Index())
        {
            var step = new FilterStep(part.Source, [scope.Bind(part)]);
            if (index > 0 && IsMembership(parts[index - 1], part))
            {
                steps[^1] = Join([steps[^1], step]);
            }
            else
            {
                steps.Add(step);
            }
        }

        return [.. steps];
    }

    public static FilterStep Join(FilterStep[] steps) =>
        new(string.Join(" and ", steps.Select(step => step.Text)), [.. steps.SelectMany(step => step.Conditions)]);

    /// <summary>Whether two conditions are <c>not missing(x)</c> and <c>x in [...]</c>.</summary>
    public static bool IsMembership(Syntax first, Syntax second)
    {
        if (first is not { Kind: SyntaxKind.Operator, Value: "not", Operands: [var negated] })
        {
            return false;
        }

        if (second is not { Kind: SyntaxKind.Operator, Value: "in", Operands: [var member, _] })
        {
            return false;
        }

        return negated.Operands is [var tested] && negated.IsCall("missing") && tested.Source == member.Source;
    }

    /// <summary>All rows of a table, and then those that remain after each step.</summary>
    public static IEnumerable<int[]> Remaining(IEnumerable<FilterStep> steps, OwnerTable table)
    {
        int[] rows = table.All;
        yield return rows;
        foreach (var step in steps)
        {
            foreach (var condition in step.Conditions)
            {
                var valueAt = OwnerTable.ReaderOf(condition, field => table[field]);
                rows = Array.FindAll(rows, row => valueAt(row) != 0);
            }

            yield return rows;
        }
    }
}
