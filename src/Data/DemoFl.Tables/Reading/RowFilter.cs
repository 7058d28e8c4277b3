using DemoFl.Tables.Expressions;

namespace DemoFl.Tables;

/// <summary>The job key <c>where</c> of training and trees, bound to a schema. Immutable.</summary>
/// <exception cref="ExpressionException">The text is no condition on the schema's columns.</exception>
internal sealed class RowFilter(string text, TableSchema schema)
{
    public RowExpression Condition { get; } = new ExpressionScope(schema).Bind(text).RequireCondition();

    public string Text { get; } = text;

    /// <summary>Whether the condition is true, and neither false nor missing.</summary>
    public bool Keeps(double[] row) => Condition.Evaluate(row) == 1;
}
