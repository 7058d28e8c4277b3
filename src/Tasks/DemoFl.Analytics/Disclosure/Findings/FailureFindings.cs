using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Finds the questions of a project whose failure could depend on one row. A Poisson model of <c>bp - 83</c> fails if anybody's bp is below
/// 83, so a series of such models would find the least one. A wait would show as much as a failure, so a question has this finding unless
/// <see cref="ValueBounds"/> rule a failure out, and whether or not it would fail.
/// </summary>
internal sealed class FailureFindings
{
    private readonly string _name;
    private readonly Study _study;
    private readonly OwnerTable _table;
    private readonly ValueBounds _bounds;

    /// <summary>The project's cohort; null for all rows.</summary>
    private readonly RowExpression? _cohort;

    /// <summary>Its rows, of which a question can select any.</summary>
    private readonly int[] _rows;

    /// <param name="name">The question's name.</param>
    /// <param name="study">The question.</param>
    /// <param name="table">The snapshot that it reads.</param>
    /// <param name="cohort">The project's filter, or null.</param>
    public FailureFindings(string name, Study study, OwnerTable table, string? cohort)
    {
        _name = name;
        _study = study;
        _table = table;
        _cohort = cohort is null ? null : study.Analysis.Scope.Bind(cohort);
        var isKept = ReaderOf(_cohort ?? RowExpression.One);
        _rows = [.. table.All.Where(row => isKept(row) == 1)];
        _bounds = new ValueBounds(study.Analysis.Scope, column => [.. ValuesOf(column)]);
    }

    /// <summary>Whether the analyst has no threshold with which to choose among the project's rows.</summary>
    private bool HasFixedRows
    {
        get
        {
            var cohort = _study.Cohort;
            var selecting = cohort.Required.Where(variable => variable.Column is null);
            bool hasPlainWeights = Array.TrueForAll(cohort.NonZero, weight => weight.Column is not null);
            return cohort.Filter?.Key == _cohort?.Key && hasPlainWeights && selecting.All(variable => _bounds.Of(variable).IsDefined);
        }
    }

    public IEnumerable<DisclosureFinding> Find()
    {
        var analysis = _study.Analysis;
        var rules = analysis.ValueRules.Concat(analysis.Propensity?.Model.ValueRules ?? []).Concat(RulesOfImputation(analysis));
        foreach (var rule in rules.Where(rule => rule.Variable is { Source: not "", Fields.IsEmpty: false }))
        {
            if (!rule.Allows(_bounds.Of(rule.Variable)) && !IsFixed(rule.Variable) && !IsBlank(rule.Variable))
            {
                yield return About(holds: ValuesOf(rule.Variable).All(rule.Allows), rule.Variable);
            }
        }

        if (analysis.Survival is { Start: { } entry, Time: var exit })
        {
            var entryAt = ReaderOf(entry);
            var exitAt = ReaderOf(exit);
            bool holds = !Array.Exists(_rows, row => entryAt(row) > exitAt(row));
            bool arePlain = entry.Column is not null && exit.Column is not null;
            if (!arePlain || !(holds || HasFixedRows))
            {
                yield return About(holds, entry, exit);
            }
        }
    }

    /// <summary>An imputation keeps the rows in which a variable is undefined, and then fails.</summary>
    private static IEnumerable<ValueRule> RulesOfImputation(Analysis analysis)
    {
        if (analysis.Imputation is not { } imputation)
        {
            return [];
        }

        var listed = analysis.Question.Impute is { } list ? analysis.ListOf(list) : [];
        int[] imputed = [.. imputation.Columns.Select(column => column.Field)];
        var derived = analysis.Scope.Derived.Where(variable => variable.Fields.Overlaps(imputed));
        var variables = imputation.Imputed.Concat(listed).Concat(derived);
        return variables.Where(variable => variable.Column is null).Select(ValueRule.Defined);
    }

    /// <summary>Whether a failure shows only that a column does not suit its role, as when an event has three codes.</summary>
    private bool IsFixed(RowExpression variable) => variable.Column is not null && HasFixedRows;

    /// <summary>Whether the site has no value of any of a variable's columns, so that no row differs from another.</summary>
    private bool IsBlank(RowExpression variable) => variable.Fields.All(field => _table[field].All(double.IsNaN));

    /// <summary>An approval covers other filters only if the rule holds in all of the project's rows, so that none can fail.</summary>
    private DisclosureFinding About(bool holds, params RowExpression[] variables)
    {
        int[] fields = [.. variables.SelectMany(variable => variable.Fields).Distinct()];
        string keys = string.Join(' ', variables.Select(variable => variable.Key));
        string terms = holds ? keys : $"{keys} in {_study.State.Question}";
        string[] sources = [.. variables.Select(variable => $"{variable.Source} in '{_name}'")];
        return new DisclosureFinding(FindingKind.MayFail, sources, [.. fields.Select(_table.NameOf)])
        {
            Covers = [DisclosureKeys.Expression(FindingKind.MayFail, terms, fields.Select(_table.DigestOf), persons: 0, rows: [])],
        };
    }

    /// <summary>The values in the project's rows that have the variable's columns.</summary>
    private IEnumerable<double> ValuesOf(RowExpression variable)
    {
        double[][] columns = [.. variable.Fields.Select(field => _table[field])];
        return _rows.Where(row => !Array.Exists(columns, column => double.IsNaN(column[row]))).Select(ReaderOf(variable));
    }

    private Func<int, double> ReaderOf(RowExpression expression) => OwnerTable.ReaderOf(expression, field => _table[field]);
}
