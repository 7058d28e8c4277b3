using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The names of variables and categories for people.</summary>
internal interface ICategoryLabels
{
    string Of(RowExpression variable);

    string Of(RowExpression factor, int level);
}

/// <summary>
/// Labels for a figure, which travels without its formula. A condition on one column is shown as that column with its categories or
/// ranges, and not as an expression that is false or true.
/// </summary>
internal sealed class FigureLabels(Study study) : ICategoryLabels
{
    /// <summary>The signs of the rows for which a comparison is false, and true.</summary>
    private static readonly Dictionary<string, string[]> Signs = new()
    {
        ["<"] = ["≥", "<"],
        ["<="] = [">", "≤"],
        [">"] = ["≤", ">"],
        [">="] = ["<", "≥"],
        ["=="] = ["≠", "="],
        ["!="] = ["=", "≠"],
    };

    private ExpressionScope Scope => study.Analysis.Scope;

    /// <summary>A derived column keeps the name that the analyst gave it.</summary>
    public string Of(RowExpression variable)
    {
        var column = Scope.Has(variable.Name) ? null : CategoricalIn(variable) ?? ComparisonIn(variable)?.Number;
        return study.Labels.Of(column ?? variable);
    }

    public string Of(RowExpression factor, int level)
    {
        string label = study.Labels.Of(factor, level);
        if (factor.Type != FieldType.YesNo || label is not ("false" or "true"))
        {
            return label;
        }

        if (CategoricalIn(factor) is { } column && CategoriesOf(column, factor, level) is not [] and var categories)
        {
            return string.Join(" or ", categories);
        }

        string[] sides = ComparisonIn(factor)?.Ranges ?? ["no", "yes"];
        return sides[label is "true" ? 1 : 0];
    }

    /// <summary>An event in words, such as "transplant" for <c>status == "ltx"</c> if the schema has that label.</summary>
    /// <param name="happened">The event as the question names it.</param>
    /// <param name="counted">The same without the rows that count for an earlier cause.</param>
    public string OfEvent(RowExpression happened, RowExpression counted)
    {
        if (happened.Type == FieldType.Category)
        {
            return $"{Of(happened)}: {Of(happened, 1)}";
        }

        if (Scope.Has(happened.Name))
        {
            return study.Labels.Of(happened);
        }

        if (CategoricalIn(happened) is { } column)
        {
            // Of two categories, one is often just "yes".
            string categories = string.Join(" or ", CategoriesOf(column, counted.Fields.Count == 1 ? counted : happened, level: 1));
            return column.Levels.Length > 2 && categories is not "" ? categories : $"{Of(happened)}: {Of(happened, 1)}";
        }

        return ComparisonIn(happened) is { } comparison ? $"{Of(happened)} {comparison.Ranges[1]}" : happened.Name;
    }

    /// <summary>The estimand as a noun phrase without an article. The effect in the treated names their group.</summary>
    public string OfEstimand(Propensity propensity)
    {
        if (!propensity.IsOfTreated)
        {
            return propensity.Estimand;
        }

        var treatment = propensity.Model.Outcome;
        string group = treatment.HasLevels ? $"{Of(treatment)}: {Of(treatment, 1)}" : $"{Of(treatment)} = 1";
        return $"{propensity.Estimand}, where the treated group is '{group}'";
    }

    private static bool IsCondition(RowExpression variable) => variable is { Type: FieldType.YesNo, Column: null, Source: not "" };

    private static bool IsConstant(Syntax syntax) => syntax.Kind is SyntaxKind.Number or SyntaxKind.Text || IsNegative(syntax);

    private static bool IsNegative(Syntax syntax) =>
        syntax is { Kind: SyntaxKind.Operator, Value: "-", Operands: [{ Kind: SyntaxKind.Number }] };

    private static string TextOf(Syntax constant) => IsNegative(constant) ? $"-{constant.Operands[0].Value}" : constant.Value;

    /// <summary>The part <c>x in [...]</c> of a condition that is only that, or <c>%in%</c> written out; otherwise null.</summary>
    private static Syntax? MembershipIn(Syntax condition) =>
        condition.Conjuncts.ToArray() switch
        {
            [{ Kind: SyntaxKind.Operator, Value: "in" } only] => only,
            [var first, var second] when FilterSteps.IsMembership(first, second) => second,
            _ => null,
        };

    /// <summary>The column of a condition that reads one categorical column; otherwise null.</summary>
    private RowExpression? CategoricalIn(RowExpression variable)
    {
        if (!IsCondition(variable) || variable.Fields is not [int field] || !study.Analysis.Schema.Fields[field].HasLevels)
        {
            return null;
        }

        return Scope.Bind(study.Analysis.Schema.Fields[field].Name);
    }

    /// <summary>The categories of a column that the filter keeps, and at which a condition has a value.</summary>
    private string[] CategoriesOf(RowExpression column, RowExpression condition, int level)
    {
        var rows = new RepresentativeRows(study.Analysis);
        var filters = rows.Conjuncts().Select(Scope.Bind).Where(part => part.Fields.SetEquals(column.Fields)).ToList();
        bool isRequired = Array.Exists(study.Cohort.Required, variable => variable.Key == column.Key);
        List<string> categories = [];
        foreach (double[] row in rows.For(rows.Probe(column)) ?? [])
        {
            double category = column.Evaluate(row);
            if (condition.Evaluate(row) != level || !filters.TrueForAll(part => part.Evaluate(row) == 1))
            {
                continue;
            }

            if (!double.IsNaN(category))
            {
                categories.Add(Of(column, (int)category));
            }
            else if (!isRequired)
            {
                categories.Add("missing");
            }
        }

        return [.. categories];
    }

    /// <summary>The number that a condition compares with constants, and its two ranges; otherwise null.</summary>
    private (RowExpression Number, string[] Ranges)? ComparisonIn(RowExpression variable)
    {
        if (!IsCondition(variable) || Scope.Has(variable.Name) || CategoricalIn(variable) is not null)
        {
            return null;
        }

        var syntax = ExpressionParser.Parse(variable.Source);
        if (MembershipIn(syntax) is { Operands: [var member, var list] } && Array.TrueForAll(list.Items, IsConstant))
        {
            return (Scope.Bind(member), ["other", string.Join(" or ", list.Items.Select(TextOf))]);
        }

        if (syntax is not { Kind: SyntaxKind.Operator, Operands: [var left, var limit] } || !IsConstant(limit))
        {
            return null;
        }

        return Signs.TryGetValue(syntax.Value, out string[]? signs)
            ? (Scope.Bind(left), Array.ConvertAll(signs, sign => $"{sign} {TextOf(limit)}"))
            : null;
    }
}
