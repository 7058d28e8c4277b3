using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The reference category that a formula's term chooses, as in <c>relevel(stage, ref = "II")</c>.</summary>
/// <param name="Category">The category with that label; null if there is none, and only a position is given.</param>
/// <param name="Number">A number that <c>relevel</c> was given, which in R counts the levels from 1; otherwise null.</param>
/// <param name="IsPosition">Whether the number is read as in R. In a stored job it is the category's label.</param>
internal sealed record FactorReference(string? Category, int? Number = null, bool IsPosition = false)
{
    /// <summary>Whether a term is a plain factor, or one with a reference. A factor with levels or labels is an expression.</summary>
    public static bool IsTerm(Syntax term)
    {
        if (term is not { Kind: SyntaxKind.Call, Value: "C" or "factor" or "as.factor" or "relevel" })
        {
            return false;
        }

        if (term.Operands is [_, var option])
        {
            return term.Value == "C" || LiteralIn(option) is not null;
        }

        return term.Operands is [_];
    }

    /// <summary>Null if the term chooses none.</summary>
    /// <exception cref="ExpressionException">The factor has no such category.</exception>
    public static FactorReference? Of(RowExpression factor, Syntax term)
    {
        if (term.Operands is not [_, var option])
        {
            return null;
        }

        var literal = LiteralIn(option)
            ?? throw option.Error("only treatment contrasts are supported; choose their reference with relevel(x, ref = \"b\")");
        bool isOfR = term.Value == "relevel" && !option.IsCall("Treatment") && option.Argument("reference") is null;
        if (!isOfR || literal.Kind != SyntaxKind.Number || !int.TryParse(literal.Value, out int number))
        {
            return new FactorReference(factor.Levels[factor.LevelOf(literal)]);
        }

        bool isPosition = literal.IsRInteger && number >= 1 && number <= factor.Levels.Length;
        bool hasLabel = !isPosition || factor.FindLevel(literal.Value) >= 0;
        return new FactorReference(hasLabel ? factor.Levels[factor.LevelOf(literal)] : null, number, isPosition);
    }

    /// <summary>The category, once the rounds have shown which ones occur.</summary>
    /// <param name="study">The question.</param>
    /// <param name="factor">The variable as the formula has it.</param>
    /// <param name="merged">The same without its empty categories, and with its rare ones merged.</param>
    /// <exception cref="StudyRefusal">The position cannot be found.</exception>
    public string CategoryIn(Study study, RowExpression factor, RowExpression merged)
    {
        if (Number is not { } number)
        {
            return Category!;
        }

        string? ofPosition = CategoryAt(number, study, factor, merged);
        if (ofPosition is not null && (IsPosition || ofPosition == Category))
        {
            return ofPosition;
        }

        string inR = $"in R, the reference {number} of '{factor.Name}' is a position among the levels";
        string unknown = factor.LacksRareLevels ? "of which the schema leaves out rare ones" : "which the question's rows do not show";
        string outcome = ofPosition is null ? unknown : $"which gives {ofPosition}";
        throw new StudyRefusal($"{inR}, {outcome}; write the category in quotes");
    }

    /// <summary>The text or number of <c>"b"</c>, <c>ref = "b"</c> or <c>Treatment(reference = "b")</c>; otherwise null.</summary>
    private static Syntax? LiteralIn(Syntax option)
    {
        var argument = option.IsCall("Treatment") ? option.Operands[0] : option;
        bool namesReference = argument.Kind == SyntaxKind.Argument && "reference".StartsWith(argument.Value, StringComparison.Ordinal);
        var value = namesReference ? argument.Operands[0] : argument;
        return value.Kind is SyntaxKind.Text or SyntaxKind.Number ? value : null;
    }

    /// <summary>Null if there are fewer categories, or if a filter or the noise of level strict hides which ones occur.</summary>
    private static string? CategoryAt(int position, Study study, RowExpression factor, RowExpression merged)
    {
        bool isListed = factor.Origin is not (LevelOrigin.Range or LevelOrigin.Texts);
        if (isListed && !Factors.HasPositions(factor))
        {
            return null;
        }

        // R counts the levels before it takes a subset.
        bool isFiltered = study.Cohort.Filter is { } filter && filter.Fields.Overlaps(factor.Fields);
        if (isListed && (isFiltered || !factor.DropsEmptyLevels))
        {
            return factor.Levels.ElementAtOrDefault(position - 1);
        }

        if (isFiltered)
        {
            return null;
        }

        var occurring = factor.Levels.Where((_, level) => merged.Codes is null || merged.Codes[level] >= 0);
        string[] first = [.. occurring.Take(Math.Max(0, position))];

        // With noise, an empty category is merged like a rare one.
        bool mayBeEmpty = study.SmallCells.HasNoise && !first.All(merged.Levels.Contains);
        return mayBeEmpty ? null : first.ElementAtOrDefault(position - 1);
    }
}
