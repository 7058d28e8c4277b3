using System.Collections.Immutable;

namespace DemoFl.Tables.Expressions;

/// <summary>A typed function of one row. Values are encoded as in <see cref="SchemaRows"/>, with NaN for missing.</summary>
/// <param name="Type">Text only for a group.</param>
/// <param name="Evaluate">Takes the row's values by schema field. Never throws, and never returns an infinity.</param>
internal sealed record RowExpression(FieldType Type, Func<double[], double> Evaluate)
{
    public static readonly RowExpression One = new(FieldType.Integer, _ => 1);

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

    /// <summary>Whether every value is known to be 0 or 1.</summary>
    public bool IsIndicator => Type == FieldType.YesNo || Column is { Type: FieldType.Integer, Minimum: 0, Maximum: 1 };

    public bool HasLevels => !Levels.IsEmpty;

    /// <summary>Whether arithmetic applies. Yes and no count as 1 and 0.</summary>
    public bool IsNumeric => Type is FieldType.Number or FieldType.Integer or FieldType.YesNo;

    /// <summary>The <see cref="Evaluate"/> of a field as it is.</summary>
    public static Func<double[], double> ValueOf(int field) => new FieldValue(field).In;

    /// <summary>The index of the category that a literal names.</summary>
    /// <exception cref="ExpressionException">There is no such category.</exception>
    public int LevelOf(Syntax literal)
    {
        int exact = Levels.IndexOf(literal.Value);
        int level = exact >= 0 ? exact : Levels.IndexOf(literal.Value, StringComparer.OrdinalIgnoreCase);
        return level >= 0 && literal.Kind is SyntaxKind.Text or SyntaxKind.Number
            ? level
            : throw literal.Error($"'{Name}' has the categories {string.Join(", ", Levels.Select(l => $"\"{l}\""))}");
    }

    /// <exception cref="ExpressionException">It is a category or a date.</exception>
    public RowExpression RequireNumber() =>
        IsNumeric ? this : throw new ExpressionException(Name, $"expected a number, not a {(HasLevels ? "category" : "date")}");

    /// <exception cref="ExpressionException">It is not yes or no.</exception>
    public RowExpression RequireCondition() =>
        Type == FieldType.YesNo ? this : throw new ExpressionException(Name, "expected a condition; compare it with a value");

    /// <exception cref="ExpressionException">It is a number or a date.</exception>
    public RowExpression RequireGroups() =>
        HasLevels ? this : throw new ExpressionException(Name, "groups need categories; use a comparison, cut(x, [edges]) or factor(x)");

    private sealed class FieldValue(int index)
    {
        public int Index => index;

        public double In(double[] row) => row[index];
    }
}
