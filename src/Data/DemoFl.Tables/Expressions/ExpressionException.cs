namespace DemoFl.Tables.Expressions;

/// <summary>An expression or formula is malformed or does not fit the schema. The message never depends on data.</summary>
internal sealed class ExpressionException(string source, string problem)
    : FormatException($"In '{(source.Length > Quoted ? $"{source[..Quoted]}..." : source)}': {problem}.")
{
    private const int Quoted = 120;
}
