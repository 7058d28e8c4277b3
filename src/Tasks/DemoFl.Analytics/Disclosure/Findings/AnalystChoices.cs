using System.Text;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>A question's filter and computed variables, with which an analyst could aim at a person.</summary>
internal sealed class AnalystChoices
{
    private readonly QuestionWeights _question;
    private readonly ExpressionScope _scope;
    private readonly RowExpression[] _choices;

    public AnalystChoices(QuestionWeights question)
    {
        _question = question;
        Schema = TableSchema.Parse(Encoding.UTF8.GetBytes(question.Schema));
        _scope = new ExpressionScope(Schema);
        if (question.Derive is { } definitions)
        {
            _scope.Define(definitions);
        }

        var texts = question.Sets.SelectMany(ExpressionsIn);
        var computed = texts.Distinct().Select(_scope.BindGroup).Where(variable => variable.Column is null);
        _choices = [.. computed, .. ConjunctsOf(_scope, question.Where)];
    }

    public TableSchema Schema { get; }

    public bool IsEmpty => _choices is [];

    /// <summary>
    /// The columns in which a choice can pick among the missing values, as <c>missing(x)</c> and <c>x > 0 or age != 71</c> do. Arithmetic
    /// and plain comparisons drop them all.
    /// </summary>
    public IEnumerable<string?> ProbedColumns =>
        _choices.Where(PicksAmongMissing).SelectMany(choice => choice.Fields).Select(_question.Columns.GetValueOrDefault);

    /// <summary>The parts of a filter that are joined by <c>and</c>.</summary>
    public static RowExpression[] ConjunctsOf(ExpressionScope scope, string? filter) =>
        filter switch
        {
            null => [],
            _ when scope.Has(filter) => [scope.Bind(filter)],
            _ => [.. ExpressionParser.Parse(filter).Conjuncts.Select(scope.Bind)],
        };

    public QuestionWeights WithoutComputedNumbers()
    {
        var sets = _question.Sets.Select(set =>
            set with
            {
                Complete = Array.FindAll(set.Complete, IsKept),
                Terms = Array.FindAll(set.Terms, term => Array.TrueForAll(term, variable => IsKept(variable.Expression))),
            }
        );
        return _question with { Sets = [.. sets] };

        bool IsKept(string text) => _scope.BindGroup(text) is not { Column: null, HasLevels: false };
    }

    /// <summary>The rows that every condition treats like this one; none if a condition mixes columns or cannot be evaluated.</summary>
    public IEnumerable<int> PeersOf(int row, IEnumerable<int> rows, OwnerTable table)
    {
        foreach (var condition in _choices.SelectMany(choice => ExpressionFindings.ConditionsIn(choice, _scope)))
        {
            if (condition.Fields is not [var field] || !table.Has(field))
            {
                return [];
            }

            var valueAt = OwnerTable.ReaderOf(condition, index => table[index]);
            double own = valueAt(row);
            rows = rows.Where(other => own.Equals(valueAt(other)));
        }

        return rows;
    }

    private static IEnumerable<string> ExpressionsIn(WeightSet set)
    {
        var variables = set.Terms.SelectMany(term => term);
        return set.Complete.Concat(variables.Select(variable => variable.Expression));
    }

    private bool PicksAmongMissing(RowExpression choice)
    {
        var inner = ExpressionFindings.ConditionsIn(choice, _scope).Where(condition => condition.Key != choice.Key);
        if (choice.Fields.Count > 1 && inner.Any())
        {
            return true;
        }

        double[] allMissing = [.. Schema.Fields.Select(_ => double.NaN)];
        return !double.IsNaN(choice.Evaluate(allMissing));
    }
}
