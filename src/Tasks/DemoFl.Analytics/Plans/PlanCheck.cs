using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Plans;

/// <summary>
/// Finds questions that fail whatever the rows are, so that the analyst hears of them first. Binding a question to its schema has already
/// checked names, types and options.
/// </summary>
internal sealed class PlanCheck(Analysis analysis)
{
    private const int MaxValues = 10_000;
    private const int SampleRows = 200;
    private const double SampleRange = 1_000;

    private static readonly string[] Piecewise = ["abs(", "floor(", "ns(", "%%("];

    private readonly RowExpression? _filter = new Cohort(analysis).Filter;

    /// <summary>A warning for each such question.</summary>
    public static Diagnostic[] FlawsOf(StudyPlan plan) =>
        [
            .. from question in plan.Questions
            let flaw = new PlanCheck(Analysis.Of(plan.QuestionOf(question))).Flaw()
            where flaw is not null
            select StudyCodes.QuestionWillFail.Of(question.Name, $"Question '{question.Name}' will fail on any data: {flaw}."),
        ];

    private string? Flaw()
    {
        foreach (int field in _filter?.Fields ?? [])
        {
            if (RowsPassing(field) is [] || HasEmptyRange(field))
            {
                return $"no value of '{analysis.Schema.Fields[field].Name}' within the schema passes the filter; correct the filter";
            }
        }

        if (analysis.Compared.FirstOrDefault(IsConstant) is { } constant)
        {
            return $"the filter and the schema leave '{constant.Name}' only one value; leave it out or widen the filter";
        }

        return analysis is ModelAnalysis model ? FlawOf(model.Formula) : null;
    }

    /// <summary>Whether the filter's comparisons of a field with numbers contradict each other or the schema's bounds.</summary>
    private bool HasEmptyRange(int field)
    {
        var column = analysis.Schema.Fields[field];
        if (column.Type is not (FieldType.Number or FieldType.Integer))
        {
            return false;
        }

        var conjuncts = ExpressionParser.Parse(analysis.Question.Where!).Conjuncts;
        Syntax[] comparisons = [.. conjuncts.Where(part => ComparesWithNumber(part, column.Name))];
        var tests = Array.ConvertAll(comparisons, analysis.Scope.Bind);
        double lowest = column.Minimum ?? double.MinValue;
        double highest = column.Maximum ?? double.MaxValue;
        var limits = comparisons.Select(part => analysis.Scope.Constant(part.Operands[1]));
        double[] edges = [lowest, .. limits.Where(limit => limit > lowest && limit < highest).Order(), highest];
        var values = edges.Concat(edges.Zip(edges.Skip(1), (below, above) => (below / 2) + (above / 2)));
        return !values.Any(value => Array.TrueForAll(tests, test => test.Evaluate(RowWith(field, value)) == 1));
    }

    private static bool ComparesWithNumber(Syntax part, string column)
    {
        bool isComparison = part.Value is "<" or "<=" or ">" or ">=" or "==";
        return isComparison && part.Operands is [{ Kind: SyntaxKind.Name } name, { Kind: SyntaxKind.Number }] && name.Value == column;
    }

    private string? FlawOf(ModelFormula formula)
    {
        if (formula.Terms is [] && (analysis.Survival is not null || !formula.HasIntercept))
        {
            return "the model has no coefficient; add a term";
        }

        var mainEffects = formula.Terms.Where(term => term is [_]);
        var numbers = mainEffects.Select(term => formula.Variables[term[0]]).Where(IsSmooth);
        double[][] sample = Sample();
        List<Vector<double>> basis = formula.HasIntercept ? [CreateVector.Dense(SampleRows, 1.0).Normalize(2)] : [];
        foreach (var number in numbers)
        {
            var column = CreateVector.Dense(Array.ConvertAll(sample, row => number.Evaluate(row)));
            if (column.Exists(double.IsNaN) || column.Distinct().Count() < SampleRows)
            {
                continue;
            }

            var rest = basis.Aggregate(column, (left, known) => left - (left.DotProduct(known) * known));
            if (rest.L2Norm() < 1e-13 * column.L2Norm())
            {
                return $"'{number.Name}' follows from the terms before it; leave it out";
            }

            basis.Add(rest.Normalize(2));
        }

        return null;
    }

    /// <summary>A sample may miss the values for which a condition holds, or those beyond a knot.</summary>
    private bool IsSmooth(RowExpression variable)
    {
        var types = variable.Fields.Select(field => analysis.Schema.Fields[field].Type);
        bool isOfNumbers = types.All(type => type is FieldType.Number or FieldType.Integer);
        bool isPiecewise = Array.Exists(Piecewise, call => variable.Key.Contains(call, StringComparison.Ordinal));
        return isOfNumbers && !isPiecewise && !ExpressionFindings.ConditionsIn(variable, analysis.Scope).Any();
    }

    /// <summary>Synthetic numbers within the schema's bounds, the same every time.</summary>
    private double[][] Sample()
    {
        double[][] rows = new double[SampleRows][];
        for (int row = 0; row < SampleRows; row++)
        {
            ulong seed = Privacy.Mixing.Of((ulong)row + 1);
            var draws = analysis.Schema.Fields.Select((_, field) => Privacy.Mixing.Of(seed ^ (ulong)field));
            var shares = draws.Select(draw => (double)draw / ulong.MaxValue);
            rows[row] = [.. shares.Zip(analysis.Schema.Fields, ValueAt)];
        }

        return rows;

        static double ValueAt(double share, SchemaField field)
        {
            double lowest = field.Minimum ?? -SampleRange;
            return lowest + (share * ((field.Maximum ?? lowest + (2 * SampleRange)) - lowest));
        }
    }

    private bool IsConstant(RowExpression variable)
    {
        if (variable.Fields is not [var field])
        {
            return false;
        }

        bool dropsMissing = double.IsNaN(variable.Evaluate(RowWith(field, double.NaN)));
        if (!dropsMissing || RowsPassing(field) is not { } rows)
        {
            return false;
        }

        var values = rows.Select(variable.Evaluate).Where(value => !double.IsNaN(value));
        return values.Distinct().Count() < 2;
    }

    /// <summary>
    /// A row for each value of a field that the filter may keep; null if they cannot be listed. All other fields are missing, so in
    /// three-valued logic a filter that is false is false whatever they hold, unless it asks whether they are missing, as the
    /// cases of <c>case_when</c> do.
    /// </summary>
    private double[][]? RowsPassing(int field)
    {
        double[] unknown = RowWith(field, double.NaN);
        bool hasCases = _filter is not null && _filter.Key.Contains("case_when(", StringComparison.Ordinal);
        if (hasCases || Array.Exists(analysis.Scope.Conditions, condition => !double.IsNaN(condition.Evaluate(unknown))))
        {
            return null;
        }

        var values = ValuesOf(analysis.Schema.Fields[field]);
        return values?.Select(value => RowWith(field, value)).Where(row => _filter?.Evaluate(row) != 0).ToArray();
    }

    /// <summary>The values that the schema allows in a column; null if they are too many to list.</summary>
    private static IEnumerable<double>? ValuesOf(SchemaField column)
    {
        if (column.HasLevels)
        {
            return Enumerable.Range(0, column.Levels.Length).Select(level => (double)level);
        }

        if (column is { Type: FieldType.Integer, Minimum: { } low, Maximum: { } high } && high - low is >= 0 and < MaxValues)
        {
            int count = 1 + (int)(high - low);
            return Enumerable.Range(0, count).Select(step => Math.Ceiling(low) + step);
        }

        return null;
    }

    private double[] RowWith(int field, double value) =>
        [.. analysis.Schema.Fields.Select((_, index) => index == field ? value : double.NaN)];
}
