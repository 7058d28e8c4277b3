using System.Collections.Immutable;

namespace DemoFl.Tables.Expressions;

/// <summary>The origin of an expression's categories, on which R's conversions and the names in a result depend.</summary>
internal enum LevelOrigin
{
    /// <summary>A column of the schema, or a condition. In R, the column may be a factor, a text or a number.</summary>
    Column,

    /// <summary><c>factor</c> of such a column. R keeps the order of a factor's levels, but sorts those of a text.</summary>
    Factor,

    /// <summary>A column's categories in an order that the expression states.</summary>
    Listed,

    /// <summary>The integers within a number's range, of which most may not occur.</summary>
    Range,

    /// <summary>A factor whose labels the expression states.</summary>
    Labels,

    /// <summary>Texts, which R sorts when a model needs them as a factor.</summary>
    Texts,
}

/// <summary>A typed function of one row. Values are encoded as in <see cref="SchemaRows"/>, with NaN for missing.</summary>
/// <param name="Type">Text only for a group.</param>
/// <param name="Evaluate">Takes the row's values by schema field. Never throws, and never returns an infinity.</param>
internal sealed record RowExpression(FieldType Type, Func<double[], double> Evaluate)
{
    public static readonly RowExpression One = new(FieldType.Integer, _ => 1);

    /// <summary>
    /// The missing value that an expression states with <c>NA</c>. It is a NaN with other bits than an undefined result, so that only the
    /// latter draws a warning. Operations hand a missing operand on unchanged.
    /// </summary>
    public static readonly double StatedMissing = BitConverter.Int64BitsToDouble(0x7FF8_0000_0000_0001);

    /// <summary>The text as the analyst wrote it.</summary>
    public string Name { get; init; } = "";

    /// <summary>Equal for expressions that differ only in spelling, or in naming a derived column rather than repeating it.</summary>
    public string Key { get; init; } = "";

    /// <summary>A text that binds to the same values, up to <see cref="Codes"/> and to standardisation.</summary>
    public string Source { get; init; } = "";

    /// <summary>After a recoding, the category of each of the source's, or -1 for none; otherwise null.</summary>
    public int[]? Codes { get; init; }

    /// <summary>After rare categories without an order have been merged, the one of <see cref="Levels"/> that holds them.</summary>
    public string? OtherLabel { get; init; }

    /// <summary>After a standardisation, the mean that was subtracted and the standard deviation; otherwise null.</summary>
    public (double Center, double Scale)? Scaling { get; init; }

    /// <summary>The schema fields that it reads.</summary>
    public ImmutableSortedSet<int> Fields { get; init; } = [];

    /// <summary>The schema's column, if the expression is nothing more.</summary>
    public SchemaField? Column { get; init; }

    /// <summary>
    /// The field whose values these are, unchanged; otherwise null. It follows from <see cref="Evaluate"/>, because a recoded or
    /// standardised copy keeps its <see cref="Column"/>.
    /// </summary>
    public int? UnchangedField => (Evaluate.Target as FieldValue)?.Index;

    /// <summary>The categories by index; empty for numbers and dates.</summary>
    public ImmutableArray<string> Levels { get; init; } = Type == FieldType.YesNo ? ["false", "true"] : [];

    public LevelOrigin Origin { get; init; }

    /// <summary>Whether the schema leaves out rare categories, which in R have positions among the others.</summary>
    public bool LacksRareLevels { get; init; }

    /// <summary>Whether R has only those of the levels that occur, as after <c>factor(x)</c>.</summary>
    public bool DropsEmptyLevels { get; init; }

    /// <summary>Whether the categories form a scale; null if the schema says so, or if they are those of a condition.</summary>
    public bool? IsOrdered { get; init; }

    /// <summary>Bounds of a number that follow from the schema; null if it has none.</summary>
    public NumberRange? Range { get; init; } = Type == FieldType.YesNo ? new NumberRange(0, 1) : null;

    /// <summary>Whether it is a number that <c>ifelse</c> has made of two conditions, and so can serve as one.</summary>
    public bool IsLogical { get; init; }

    /// <summary>Whether every value is known to be 0 or 1.</summary>
    public bool IsIndicator => Type == FieldType.YesNo || Column is { Type: FieldType.Integer, Minimum: 0, Maximum: 1 };

    public bool HasLevels => !Levels.IsEmpty;

    /// <summary>Whether arithmetic applies. Yes and no count as 1 and 0.</summary>
    public bool IsNumeric => Type is FieldType.Number or FieldType.Integer or FieldType.YesNo;

    /// <summary>The <see cref="Evaluate"/> of a field as it is.</summary>
    public static Func<double[], double> ValueOf(int field) => new FieldValue(field).In;

    /// <summary>Whether a value is missing although the expression does not say <c>NA</c>.</summary>
    public static bool IsUndefined(double value) =>
        double.IsNaN(value) && BitConverter.DoubleToInt64Bits(value) != BitConverter.DoubleToInt64Bits(StatedMissing);

    public static RowExpression Constant(double value)
    {
        var type = double.IsInteger(value) ? FieldType.Integer : FieldType.Number;
        return new RowExpression(type, _ => value) { Range = new NumberRange(value, value) };
    }

    /// <summary>The index of the category that a literal names.</summary>
    /// <exception cref="ExpressionException">There is no such category.</exception>
    public int LevelOf(Syntax literal)
    {
        int level = literal.Kind is SyntaxKind.Text or SyntaxKind.Number ? FindLevel(literal.Value) : -1;
        return level >= 0 ? level : throw NoSuchLevel(literal);
    }

    /// <summary>The index of a category, or -1. Case is ignored if need be, and so is the space in a label of <c>cut</c>.</summary>
    public int FindLevel(string label)
    {
        if (Levels.Contains(label))
        {
            return Levels.IndexOf(label);
        }

        int level = Levels.IndexOf(label, StringComparer.OrdinalIgnoreCase);
        return level >= 0 ? level : Levels.IndexOf(label.Replace(",", ", ", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase);
    }

    public ExpressionException NoSuchLevel(Syntax named) =>
        named.Error($"'{Name}' has the categories {string.Join(", ", Levels.Select(level => $"\"{level}\""))}");

    /// <exception cref="ExpressionException">It is a category or a date.</exception>
    public RowExpression RequireNumber() =>
        IsNumeric ? this : throw new ExpressionException(Name, $"expected a number, not a {(HasLevels ? "category" : "date")}");

    /// <exception cref="ExpressionException">It is not yes or no.</exception>
    public RowExpression RequireCondition()
    {
        if (IsLogical)
        {
            return this with { Type = FieldType.YesNo, Levels = ["false", "true"], IsLogical = false };
        }

        return Type == FieldType.YesNo ? this : throw new ExpressionException(Name, "expected a condition; compare it with a value");
    }

    /// <exception cref="ExpressionException">It is a number or a date.</exception>
    public RowExpression RequireGroups() =>
        HasLevels ? this : throw new ExpressionException(Name, "groups need categories; use a comparison, cut(x, [edges]) or factor(x)");

    private sealed class FieldValue(int index)
    {
        public int Index => index;

        public double In(double[] row) => row[index];
    }
}
