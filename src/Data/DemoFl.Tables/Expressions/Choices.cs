using System.Collections.Immutable;

namespace DemoFl.Tables.Expressions;

/// <summary><c>ifelse</c> and <c>case_when</c>, which choose among numbers, dates or categories.</summary>
internal static class Choices
{
    /// <summary>Missing if the condition is. Two conditions give a number, as they always have in a model.</summary>
    public static RowExpression IfElse(ExpressionScope scope, MatchedArguments arguments)
    {
        var condition = scope.Bind(arguments["test"]).RequireCondition();
        var (result, values) = OfOneType(scope, arguments.Call, [arguments["yes"], arguments["no"]]);
        if (result.Type == FieldType.YesNo)
        {
            result = new RowExpression(FieldType.Number, result.Evaluate) { Range = result.Range, IsLogical = true };
        }

        return result with
        {
            Evaluate = row =>
                condition.Evaluate(row) switch
                {
                    1 => values[0](row),
                    0 => values[1](row),
                    var missing => missing,
                },
        };
    }

    /// <summary>As in dplyr, the first true condition decides, and a missing one counts as false.</summary>
    public static RowExpression CaseWhen(ExpressionScope scope, MatchedArguments arguments)
    {
        List<Syntax> cases = [.. arguments.RequireRest()];
        if (cases.Find(one => !one.IsOperator("~")) is { } malformed)
        {
            throw malformed.Error("write each case as condition ~ value");
        }

        if (arguments.Find(".default") is { } otherwise)
        {
            cases.Add(Syntax.Binary(Syntax.Keyword("TRUE"), "~", otherwise));
        }

        RowExpression[] conditions = [.. cases.Select(one => scope.Bind(one.Operands[0]).RequireCondition())];
        var (result, values) = OfOneType(scope, arguments.Call, [.. cases.Select(one => one.Operands[1])]);
        return result with { Evaluate = FirstTrue };

        double FirstTrue(double[] row)
        {
            double unmatched = double.NaN;
            for (int i = 0; i < conditions.Length; i++)
            {
                double holds = conditions[i].Evaluate(row);
                if (holds == 1)
                {
                    return values[i](row);
                }

                unmatched = double.IsNaN(holds) ? holds : unmatched;
            }

            return unmatched;
        }
    }

    /// <summary>The type that holds all branches, and each branch's values in it.</summary>
    private static (RowExpression Result, Func<double[], double>[] Values) OfOneType(ExpressionScope scope, Syntax call, Syntax[] branches)
    {
        if (Array.Exists(branches, branch => branch.Kind == SyntaxKind.Text && ExpressionScope.DateOf(branch) is null))
        {
            return AsTexts(scope, branches);
        }

        RowExpression[] bound = Array.ConvertAll(branches, scope.Bind);
        RowExpression[] typed = [.. bound.Where((_, i) => !scope.IsMissing(branches[i]))];
        if (typed is not [var first, ..])
        {
            throw call.Error("every value is NA");
        }

        var values = Array.ConvertAll(bound, branch => branch.Evaluate);
        if (first.HasLevels && Array.TrueForAll(typed, other => other.Type == first.Type && other.Levels.SequenceEqual(first.Levels)))
        {
            bool isOneVariable = Array.TrueForAll(typed, other => other.Key == first.Key);
            var categories = new RowExpression(first.Type, first.Evaluate) { Levels = first.Levels, Origin = first.Origin };
            return (categories with { IsOrdered = first.IsOrdered ?? (isOneVariable ? null : false) }, values);
        }

        if (Array.Exists(typed, branch => branch.Type == FieldType.Category))
        {
            return AsTexts(scope, branches);
        }

        return (NumberOrDate(call, typed), values);
    }

    private static RowExpression NumberOrDate(Syntax call, RowExpression[] branches)
    {
        var evaluate = branches[0].Evaluate;
        if (Array.TrueForAll(branches, branch => branch.Type == FieldType.Date))
        {
            return new RowExpression(FieldType.Date, evaluate);
        }

        if (Array.TrueForAll(branches, branch => branch.Type == FieldType.YesNo || branch.IsLogical))
        {
            return new RowExpression(FieldType.YesNo, evaluate);
        }

        if (!Array.TrueForAll(branches, branch => branch.IsNumeric))
        {
            throw call.Error("the values must be all numbers, all dates or all categories");
        }

        var range = NumberRange.Around(Array.ConvertAll(branches, branch => branch.Range));
        return new RowExpression(FieldType.Number, evaluate) { Range = range };
    }

    /// <summary>Every branch becomes a text, as in R once one of them is.</summary>
    private static (RowExpression Result, Func<double[], double>[] Values) AsTexts(ExpressionScope scope, Syntax[] branches)
    {
        RowExpression[] texts = Array.ConvertAll(branches, branch => TextOf(scope, branch));
        ImmutableArray<string> levels = [.. texts.SelectMany(text => text.Levels).Distinct().Order(TextOrder.Comparer)];
        RowExpression[] recoded = Array.ConvertAll(texts, text => FactorLevels.Relabel(text, text.Levels, levels));
        var result = recoded[0] with { Origin = LevelOrigin.Texts, IsOrdered = false };
        return (result, Array.ConvertAll(recoded, text => text.Evaluate));
    }

    private static RowExpression TextOf(ExpressionScope scope, Syntax branch)
    {
        if (scope.IsMissing(branch))
        {
            return scope.Bind(branch);
        }

        if (branch.Kind != SyntaxKind.Text && scope.Bind(branch) is { Fields.IsEmpty: false } variable)
        {
            return Factors.Of(branch, variable);
        }

        return new RowExpression(FieldType.Category, _ => 0) { Levels = [ConstantList.LabelOf(scope, branch)!] };
    }
}
