namespace DemoFl.Tables.Expressions;

/// <summary>
/// A comparison such as <c>stage >= "II"</c>, by the order in which the categories are listed. Only a schema's file says whether that order
/// has a meaning, so <see cref="RequireOrder"/> is applied when a job is made, and not at its nodes.
/// </summary>
/// <param name="scope">The columns.</param>
/// <param name="syntax">The comparison.</param>
/// <param name="factor">Its categorical operand.</param>
/// <param name="other">The other one.</param>
/// <param name="direction">1 if the categorical operand is the first, and otherwise -1.</param>
internal sealed class CategoryComparison(ExpressionScope scope, Syntax syntax, RowExpression factor, Syntax other, int direction)
{
    /// <summary>Null unless the node is a comparison by order, of which an operand is a category.</summary>
    /// <exception cref="ExpressionException">An operand is ill-typed.</exception>
    public static CategoryComparison? Find(ExpressionScope scope, Syntax syntax) =>
        syntax is { Kind: SyntaxKind.Operator, Value: "<" or "<=" or ">" or ">=" } ? Of(scope, syntax, OperandsOf(scope, syntax)) : null;

    /// <summary>A comparison's operands, with null for a text, whose meaning depends on the other one.</summary>
    public static RowExpression?[] OperandsOf(ExpressionScope scope, Syntax comparison) =>
        Array.ConvertAll(comparison.Operands, operand => operand.Kind == SyntaxKind.Text ? null : scope.Bind(operand));

    /// <summary>Null unless one of the bound operands is a category.</summary>
    public static CategoryComparison? Of(ExpressionScope scope, Syntax syntax, RowExpression?[] operands) =>
        operands switch
        {
            [{ Type: FieldType.Category } first, _] => new(scope, syntax, first, syntax.Operands[1], direction: 1),
            [_, { Type: FieldType.Category } second] => new(scope, syntax, second, syntax.Operands[0], direction: -1),
            _ => null,
        };

    public RowExpression Bind()
    {
        if (AscendingCodes() is { } codes)
        {
            double limit = scope.Constant(other);
            return ExpressionOperators.Map(FieldType.YesNo, factor, level => Truth(codes[(int)level], limit));
        }

        return ExpressionOperators.Map(FieldType.YesNo, factor, OtherLevel(), Truth);
    }

    /// <param name="schema">The schema as its file has it.</param>
    /// <exception cref="ExpressionException">The categories are no scale.</exception>
    public void RequireOrder(TableSchema schema)
    {
        bool isOrdered = factor.IsOrdered
            ?? factor.Fields.All(field => schema.Fields[field] is { HasLevels: false } or { IsOrdered: true });
        if (!isOrdered && AscendingCodes() is null)
        {
            throw syntax.Error(
                $"the categories of '{factor.Name}' have no order; list them with %in%, order them with ordered(x, levels = c(...)), "
                    + "or set \"categoriesOrdered\": true in the schema"
            );
        }
    }

    private double Truth(double own, double compared) =>
        ExpressionOperators.Holds(syntax.Value, direction * own.CompareTo(compared)) ? 1 : 0;

    /// <summary>The categories as numbers, if they are ascending codes that are compared with a number; otherwise null.</summary>
    private double[]? AscendingCodes()
    {
        bool isNumber = other.Kind != SyntaxKind.Text && scope.Bind(other) is { IsNumeric: true, Fields.IsEmpty: true };
        return isNumber && Conversions.NumbersIn(factor) is { } codes && codes.SequenceEqual(codes.Order()) ? codes : null;
    }

    private RowExpression OtherLevel()
    {
        if (other.Kind is SyntaxKind.Text or SyntaxKind.Number)
        {
            return RowExpression.Constant(factor.LevelOf(other));
        }

        var second = scope.Bind(other);
        return second.Levels.SequenceEqual(factor.Levels)
            ? second
            : throw syntax.Error($"compare '{factor.Name}' with one of its categories {Factors.Listed(factor)}");
    }
}
