using System.Collections.Immutable;

namespace DemoFl.Tables.Expressions;

/// <summary>R's functions that make a factor. <see cref="FactorLevels"/> has those that change one.</summary>
internal static class Factors
{
    /// <summary>The bits of the NaN for a number that is none of its range's integers, which must not be taken for a blank.</summary>
    public const long NoInteger = 0x7FF8_0000_0000_0002;

    /// <summary>Drafted bounds are wide: those of a calendar year span thousands of values, nearly all without a row.</summary>
    private const int MaxLevels = 10_000;

    /// <summary>
    /// A variable as categories. Those of a number are the integers within its bounds, because the values that occur are not public.
    /// </summary>
    /// <exception cref="ExpressionException">It is a date, or a number without suitable bounds.</exception>
    public static RowExpression Of(Syntax call, RowExpression x)
    {
        if (x.IsLogical)
        {
            return x.RequireCondition();
        }

        if (x.HasLevels)
        {
            return x;
        }

        if (x.Range is not var (low, high) || high - low is < 1 or >= MaxLevels)
        {
            throw call.Error(
                $"factor needs a number whose bounds in the schema allow 2 to {MaxLevels:N0} integers; otherwise list its values, as in "
                    + "factor(x, levels = c(1, 2, 3)), or use cut"
            );
        }

        double first = Math.Ceiling(low);
        var labels = Enumerable.Range(0, (int)(high - first) + 1).Select(i => ConstantList.TextOf(first + i));
        return new RowExpression(FieldType.Category, LevelOf) { Levels = [.. labels], Origin = LevelOrigin.Range };

        double LevelOf(double[] row)
        {
            double value = x.Evaluate(row);
            if (double.IsNaN(value))
            {
                return value;
            }

            bool isLevel = value >= first && value <= high && double.IsInteger(value);
            return isLevel ? value - first + 0.0 : BitConverter.Int64BitsToDouble(NoInteger);
        }
    }

    /// <summary><c>factor</c>, <c>ordered</c> and their conversions.</summary>
    public static RowExpression Factor(ExpressionScope scope, MatchedArguments arguments)
    {
        var x = scope.Bind(arguments["x"]);
        bool keepsMissing = KeepsMissing(scope, arguments);
        RowExpression factor;
        if (arguments.Find("levels") is { } levels)
        {
            factor = WithLevels(scope, x, ConstantList.ItemsOf(scope, levels), keepsMissing);
        }
        else
        {
            // as.factor and as.ordered leave a factor as it is, but a column may be a text in R.
            bool keepsLevels = arguments.Call.Value is "as.factor" or "as.ordered" && x.Origin != LevelOrigin.Column;
            factor = AsFactor(Of(arguments.Call, x)) with { DropsEmptyLevels = x.DropsEmptyLevels || !keepsLevels };
            factor = keepsMissing ? FactorLevels.WithMissingAs(factor, FactorLevels.MissingLabel) : factor;
        }

        if (arguments.Find("labels") is { } labels)
        {
            factor = FactorLevels.Labelled(factor, ConstantList.LabelsOf(scope, labels), arguments.Call);
        }

        bool isOrdered = scope.Flag(arguments.Find("ordered"), preset: arguments.Call.Value is "ordered" or "as.ordered");

        // The rare categories belong somewhere among the others, so only the schema or listed levels can order such a column.
        return isOrdered && !HidesPositions(factor) ? factor with { IsOrdered = true } : factor;
    }

    /// <summary>Whether the categories have this order in R, whether it holds their column as a factor or as text.</summary>
    public static bool HasPositions(RowExpression factor)
    {
        if (HidesPositions(factor))
        {
            return false;
        }

        bool areSortedNumbers = Conversions.NumbersIn(factor) is { } numbers && numbers.SequenceEqual(numbers.Order());
        return factor.Origin != LevelOrigin.Factor
            || areSortedNumbers
            || factor.Levels.SequenceEqual(factor.Levels.Order(TextOrder.Comparer));
    }

    /// <exception cref="ExpressionException">They may have another.</exception>
    public static void RequirePositions(RowExpression factor, Syntax call)
    {
        if (HidesPositions(factor))
        {
            const string Remedy = "name the categories instead, or list them with factor(x, levels = c(...))";
            throw call.Error($"the schema leaves out rare categories, so the positions of the others are not those in R; {Remedy}");
        }

        if (!HasPositions(factor))
        {
            throw call.Error($"R may sort the categories otherwise than the schema; state their order with levels = c({Listed(factor)})");
        }
    }

    /// <summary><c>as.character</c>, whose texts a model sorts.</summary>
    public static RowExpression AsTexts(Syntax call, RowExpression x)
    {
        var factor = Of(call, x);
        var sorted = FactorLevels.Relabel(factor, factor.Levels, [.. factor.Levels.Order(TextOrder.Comparer)]);
        return sorted with { Origin = LevelOrigin.Texts, IsOrdered = false };
    }

    /// <summary>Every combination of the factors' categories, the first varying fastest.</summary>
    public static RowExpression Interaction(ExpressionScope scope, MatchedArguments arguments)
    {
        arguments.Refuse("reverse the order of the factors instead", "lex.order");
        string separator = arguments.Text("sep") ?? ".";
        return arguments.RequireRest().Select(part => Of(part, scope.Bind(part))).Aggregate(Combine);

        RowExpression Combine(RowExpression fast, RowExpression slow)
        {
            if ((long)fast.Levels.Length * slow.Levels.Length >= MaxLevels)
            {
                throw arguments.Error($"it has {MaxLevels:N0} or more combinations; list each factor's levels");
            }

            string[] labels = [.. slow.Levels.SelectMany(_ => fast.Levels, (second, first) => first + separator + second)];
            var cell = ExpressionOperators.Map(FieldType.Category, fast, slow, (i, j) => i + (j * fast.Levels.Length));
            return FactorLevels.Labelled(cell with { Levels = [.. labels], IsOrdered = false }, labels, arguments.Call);
        }
    }

    public static string Listed(RowExpression factor) => string.Join(", ", factor.Levels.Select(level => $"\"{level}\""));

    /// <summary>Notes that R holds the categories as a factor from here on, and no longer as a column or as texts.</summary>
    public static RowExpression AsFactor(RowExpression x) =>
        x.Origin switch
        {
            LevelOrigin.Column => x with { Origin = LevelOrigin.Factor },
            LevelOrigin.Texts => x with { Origin = LevelOrigin.Labels },
            _ => x,
        };

    /// <summary>Texts have no positions, because their values are their labels.</summary>
    private static bool HidesPositions(RowExpression factor) => factor.LacksRareLevels && factor.Origin != LevelOrigin.Texts;

    private static bool KeepsMissing(ExpressionScope scope, MatchedArguments arguments)
    {
        if (arguments.Find("exclude") is not { } excluded)
        {
            return arguments.IsGiven("exclude");
        }

        return scope.IsMissing(excluded)
            ? false
            : throw arguments.Error("the argument 'exclude' is supported only as NULL or NA; list the other values as levels");
    }

    private static RowExpression WithLevels(ExpressionScope scope, RowExpression x, Syntax[] items, bool keepsMissing)
    {
        Syntax[] known = Array.FindAll(items, item => !scope.IsMissing(item));
        if (keepsMissing && Array.FindIndex(items, scope.IsMissing) is >= 0 and int at && at != known.Length)
        {
            throw items[at].Error("NA must be the last of the levels");
        }

        var factor = x.HasLevels ? OfCategories(scope, x, known) : OfNumbers(scope, x.RequireNumber(), known);
        return keepsMissing && known.Length < items.Length
            ? FactorLevels.WithMissingAs(factor, FactorLevels.MissingLabel, blankIn: x)
            : factor;
    }

    private static RowExpression OfCategories(ExpressionScope scope, RowExpression x, Syntax[] items)
    {
        ImmutableArray<string> levels = [.. items.Select(item => x.Levels[LevelOf(item)])];
        RequireDistinct(levels, x);
        var factor = FactorLevels.Relabel(x, [.. x.Levels.Select(level => levels.Contains(level) ? level : null)], levels);
        bool isOfColumn = x.Origin is LevelOrigin.Column or LevelOrigin.Factor or LevelOrigin.Listed;
        var origin = isOfColumn ? LevelOrigin.Listed : LevelOrigin.Labels;
        return factor with { Origin = origin, IsOrdered = false, LacksRareLevels = false };

        // A yes-or-no column in words also equals 0 and 1, or FALSE and TRUE.
        int LevelOf(Syntax item)
        {
            int level = x.FindLevel(ConstantList.LabelOf(scope, item)!);
            bool isCoded = x.Levels.Any(label => label.All(char.IsAsciiDigit));
            bool mayBeTruth = item.Kind != SyntaxKind.Text && (!isCoded || item.Kind == SyntaxKind.Name);
            if (level < 0 && x.Type == FieldType.YesNo && mayBeTruth)
            {
                level = Array.IndexOf([0.0, 1.0], scope.Constant(item));
            }

            return level >= 0 ? level : throw x.NoSuchLevel(item);
        }
    }

    private static RowExpression OfNumbers(ExpressionScope scope, RowExpression x, Syntax[] items)
    {
        double[] values = Array.ConvertAll(items, item => Conversions.NumberOf(scope, item, x));
        ImmutableArray<string> levels = [.. values.Select(ConstantList.TextOf)];
        RequireDistinct(levels, x);
        var factor = ExpressionOperators.Map(FieldType.Category, x, LevelOf);
        return factor with { Levels = levels, Origin = LevelOrigin.Labels, IsOrdered = values.SequenceEqual(values.Order()) };

        // R compares numbers with levels as texts of 15 digits.
        double LevelOf(double value)
        {
            for (int level = 0; level < values.Length; level++)
            {
                if (Rounding.AreEqual(value, values[level]))
                {
                    return level;
                }
            }

            return double.NaN;
        }
    }

    private static void RequireDistinct(ImmutableArray<string> levels, RowExpression x)
    {
        if (levels.IsEmpty || levels.Distinct().Count() < levels.Length)
        {
            throw new ExpressionException(x.Name, "its levels must list each value once");
        }
    }
}
