using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>An expression with the constants at which its value can change.</summary>
/// <param name="Expression">The expression.</param>
/// <param name="Edges">The constants that it compares columns with; null if it computes with a column.</param>
internal sealed record ProbedExpression(RowExpression Expression, double[]? Edges);

/// <summary>
/// Synthetic rows on which expressions take every combination of values that the schema allows. They decide, without data, whether two
/// variables form the same groups, or two filters exclude each other.
/// </summary>
/// <param name="analysis">The question whose expressions are examined.</param>
internal sealed class RepresentativeRows(Analysis analysis)
{
    private const int MaxRows = 100_000;
    private const int MaxIntegers = 1_000;

    /// <summary>The operators and functions whose values change only at their constants.</summary>
    private static readonly string[] Stepwise =
    [
        .. (string[])["and", "or", "not", "in", "not in", "==", "=", "!=", "<", "<=", ">", ">="],
        .. (string[])["c", "I", "cut", "ifelse", "missing", "is.na", "isna"],
        .. (string[])["between", "if_else", "case_when", "~", "relevel", "addNA"],
    ];

    private readonly Dictionary<string, Syntax> _definitions = analysis.Question.Derive is { } derive
        ? ExpressionParser.ParseList(derive, defines: true).ToDictionary(named => named.Operands[0].Value, named => named.Operands[1])
        : [];

    /// <summary>The conditions that the filter joins by <c>and</c>, with derived columns written out.</summary>
    public Syntax[] Conjuncts()
    {
        if (analysis.Question.Where is not { } where)
        {
            return [];
        }

        bool isColumn = analysis.Scope.Has(where);
        return [.. Split(isColumn ? new Syntax(SyntaxKind.Name, where, where) : ExpressionParser.Parse(where))];

        IEnumerable<Syntax> Split(Syntax syntax) =>
            syntax.Conjuncts.SelectMany(part => DefinitionOf(part) is { } body ? Split(body) : [part]);
    }

    public ProbedExpression Probe(Syntax syntax) => new(analysis.Scope.Bind(syntax), EdgesIn(syntax));

    public ProbedExpression Probe(RowExpression variable) =>
        new(variable, analysis.Scope.Has(variable.Source) ? [] : EdgesIn(ExpressionParser.Parse(variable.Source)));

    /// <summary>Null if the rows cannot be listed. Fields that no expression reads are missing.</summary>
    public double[][]? For(params ProbedExpression[] expressions)
    {
        var fields = analysis.Schema.Fields;
        double[][] rows = [Enumerable.Repeat(double.NaN, fields.Length).ToArray()];
        foreach (int field in expressions.SelectMany(probed => probed.Expression.Fields).Distinct())
        {
            var readers = Array.FindAll(expressions, probed => probed.Expression.Fields.Contains(field));
            if (ValuesOf(fields[field], readers) is not { } values || (long)rows.Length * (values.Length + 1) > MaxRows)
            {
                return null;
            }

            var withBlank = values.Append(double.NaN);
            rows = [.. rows.SelectMany(_ => withBlank, (row, value) => SyntheticRows.With(row, field, value))];
        }

        return rows;
    }

    /// <summary>The categories of a variable that may pass the filter; null if they are unknown.</summary>
    public string[]? KeptLevelsOf(RowExpression variable)
    {
        var kept = Filtered(variable)?.Select(row => variable.Evaluate(row)).ToHashSet();
        return kept is null ? null : [.. variable.Levels.Where((_, level) => kept.Contains(level))];
    }

    /// <summary>The rows for these variables that may pass the filter; null if unknown.</summary>
    public IEnumerable<double[]>? Filtered(params RowExpression[] variables)
    {
        int[] fields = [.. variables.SelectMany(variable => variable.Fields)];
        ProbedExpression[] compared = [.. variables.Select(Probe)];

        // A condition that is left out only admits more rows.
        ProbedExpression[] filters = [];
        foreach (var part in Conjuncts().Select(Probe).Where(part => part.Expression.Fields.Overlaps(fields)))
        {
            filters = For([.. compared, .. filters, part]) is null ? filters : [.. filters, part];
        }

        return For([.. compared, .. filters])?.Where(Passes);

        bool Passes(double[] row) => Array.TrueForAll(filters, part => part.Expression.Evaluate(row) == 1);
    }

    private static double[]? ValuesOf(SchemaField field, ProbedExpression[] readers)
    {
        if (field.HasLevels)
        {
            return [.. field.Levels.Select((_, level) => (double)level)];
        }

        if (field is { Type: FieldType.Integer, Minimum: { } low, Maximum: { } high } && high - low is >= 0 and < MaxIntegers)
        {
            return [.. Enumerable.Range(0, 1 + (int)(high - low)).Select(step => Math.Ceiling(low) + step)];
        }

        if (Array.Exists(readers, probed => probed.Edges is null))
        {
            return null;
        }

        var constants = readers.SelectMany(probed => probed.Edges!).Append(field.Minimum ?? 0).Append(field.Maximum ?? 0);
        var neighbours = constants.SelectMany(edge => Enumerable.Range(-2, 5).Select(shift => edge + shift));
        double[] edges = [.. neighbours.Distinct().Order()];
        var values = edges.Concat(edges.Zip(edges.Skip(1), (below, above) => (below / 2) + (above / 2)));
        var ofType = field.Type == FieldType.Number ? values : values.Select(Math.Floor).Distinct();
        return [.. ofType.Where(value => !field.IsBelow(value) && !field.IsAbove(value))];
    }

    private Syntax? DefinitionOf(Syntax syntax) => syntax.Kind == SyntaxKind.Name ? _definitions.GetValueOrDefault(syntax.Value) : null;

    private double[]? EdgesIn(Syntax syntax)
    {
        if (DefinitionOf(syntax) is { } body)
        {
            return EdgesIn(body);
        }

        bool isDate = ExpressionScope.DateOf(syntax) is not null;
        if (isDate || syntax is { Kind: SyntaxKind.Number } or { Value: "-", Operands: [{ Kind: SyntaxKind.Number }] })
        {
            return [analysis.Scope.Bind(syntax).Evaluate([])];
        }

        if (
            syntax
            is { Kind: SyntaxKind.Name or SyntaxKind.Text }
                or { Value: "-", Operands: [{ Kind: SyntaxKind.Name, Value: "inf" or "Inf" }] }
        )
        {
            return [];
        }

        double[]?[] parts = Array.ConvertAll(syntax.Operands, EdgesIn);
        bool isStepwise = syntax.Kind == SyntaxKind.Argument || Stepwise.Contains(syntax.Value);
        return isStepwise && !parts.Contains(null) ? [.. parts.SelectMany(edges => edges!)] : null;
    }
}
