using System.Collections.Immutable;

namespace DemoFl.Tables.Expressions;

/// <summary>R's functions that change a factor's levels: they rename, merge or reorder them, or add one for missing values.</summary>
internal static class FactorLevels
{
    public const string MissingLabel = "NA";

    /// <summary>Gives each category a label. Categories with the same label are merged.</summary>
    /// <exception cref="ExpressionException">The labels are not one for each category.</exception>
    public static RowExpression Labelled(RowExpression factor, string?[] labels, Syntax call)
    {
        if (labels.Length != factor.Levels.Length && factor.Origin == LevelOrigin.Range)
        {
            throw call.Error("the values that occur in the pooled data are not public; list them, as in levels = c(0, 1)");
        }

        if (labels.Length != factor.Levels.Length)
        {
            throw call.Error($"there are {labels.Length} labels for the {factor.Levels.Length} categories {Factors.Listed(factor)}");
        }

        Factors.RequirePositions(factor, call);
        var labelled = Relabel(factor, labels, [.. labels.OfType<string>().Distinct()]);
        return labelled with { Origin = LevelOrigin.Labels, IsOrdered = factor.IsOrdered };
    }

    /// <summary>Moves each category to the new one that has its label. A category without a label becomes <c>NA</c>.</summary>
    public static RowExpression Relabel(RowExpression factor, IReadOnlyList<string?> labels, ImmutableArray<string> levels)
    {
        var indices = levels.Index().ToDictionary(level => level.Item, level => (double)level.Index);
        double[] codes = [.. labels.Select(label => label is null ? RowExpression.StatedMissing : indices[label])];
        return new RowExpression(FieldType.Category, Recode) { Levels = levels, LacksRareLevels = factor.LacksRareLevels };

        double Recode(double[] row)
        {
            double level = factor.Evaluate(row);
            return double.IsNaN(level) ? level : codes[(int)level];
        }
    }

    /// <summary>The categories that the references name come first, as by <c>relevel</c> and <c>fct_relevel</c>.</summary>
    public static RowExpression Relevel(ExpressionScope scope, Syntax call, Syntax x, IEnumerable<Syntax> references)
    {
        var factor = Factors.Of(call, scope.Bind(x));
        var first = references.Select(reference => factor.Levels[ReferenceOf(factor, reference)]);
        var releveled = Relabel(factor, factor.Levels, [.. first.Union(factor.Levels)]);
        var origin = factor.Origin == LevelOrigin.Column ? LevelOrigin.Listed : Factors.AsFactor(factor).Origin;
        return releveled with { Origin = origin, IsOrdered = false };
    }

    /// <summary><c>fct_recode</c> and <c>fct_collapse</c>, whose arguments give new labels to some of the categories.</summary>
    public static RowExpression Rename(ExpressionScope scope, MatchedArguments arguments)
    {
        arguments.Refuse("list the other categories too", "other_level");
        var factor = Factors.Of(arguments.Call, scope.Bind(arguments[".f"]));
        string?[] labels = [.. factor.Levels];
        foreach (var (label, categories) in arguments.NamedRest)
        {
            foreach (var category in ConstantList.ItemsOf(scope, categories))
            {
                labels[factor.LevelOf(category)] = label == "NULL" ? null : label;
            }
        }

        var renamed = Relabel(factor, labels, [.. labels.OfType<string>().Distinct()]);
        return renamed with { Origin = LevelOrigin.Labels, IsOrdered = factor.IsOrdered };
    }

    /// <summary>Blanks as a further category, by <c>addNA</c> or its equivalents in forcats.</summary>
    public static RowExpression AddMissing(ExpressionScope scope, Syntax call, Syntax x, string? label) =>
        WithMissingAs(Factors.AsFactor(Factors.Of(call, scope.Bind(x))), label ?? MissingLabel);

    /// <summary>Gives missing values a category.</summary>
    /// <param name="factor">The other categories.</param>
    /// <param name="label">The category of missing values, which may be one of the others.</param>
    /// <param name="blankIn">The variable whose missing values are meant, if not all of the factor's are.</param>
    public static RowExpression WithMissingAs(RowExpression factor, string label, RowExpression? blankIn = null)
    {
        var levels = factor.Levels.Contains(label) ? factor.Levels : factor.Levels.Add(label);
        double ofBlanks = levels.IndexOf(label);
        var tested = blankIn ?? factor;
        return new RowExpression(FieldType.Category, LevelOf)
        {
            Levels = levels,
            Origin = factor.Origin,
            LacksRareLevels = factor.LacksRareLevels,
            IsOrdered = false,
        };

        double LevelOf(double[] row)
        {
            double value = tested.Evaluate(row);
            if (double.IsNaN(value) && BitConverter.DoubleToInt64Bits(value) != Factors.NoInteger)
            {
                return ofBlanks;
            }

            return blankIn is null ? value : factor.Evaluate(row);
        }
    }

    /// <summary>The category that a reference names. An integer such as <c>2L</c> is a position, as in R.</summary>
    /// <exception cref="ExpressionException">There is no such category, or its position depends on the data.</exception>
    private static int ReferenceOf(RowExpression factor, Syntax reference)
    {
        if (!reference.IsRInteger)
        {
            return factor.LevelOf(reference);
        }

        if (factor.Origin is LevelOrigin.Range or LevelOrigin.Texts)
        {
            throw reference.Error("a number is a position among the values that occur in the pooled data; write the category in quotes");
        }

        Factors.RequirePositions(factor, reference);
        if (int.TryParse(reference.Value, out int position) && position >= 1 && position <= factor.Levels.Length)
        {
            return position - 1;
        }

        throw reference.Error($"a number is a position, and the categories are {Factors.Listed(factor)}; write one of them in quotes");
    }
}
