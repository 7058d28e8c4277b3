namespace DemoFl.Tables.Expressions;

/// <summary>An expression or formula is malformed or does not fit the schema. The message never depends on data.</summary>
internal sealed class ExpressionException(string source, string problem)
    : FormatException(Excerpt.OfMessage($"In '{Excerpt.Of(source)}': {problem}."));
