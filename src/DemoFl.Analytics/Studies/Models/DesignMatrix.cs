using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The columns of a formula's terms in treatment coding, named as by statsmodels.</summary>
internal sealed class DesignMatrix
{
    public const int MaxColumns = 100;

    /// <summary>The minimum rows per coefficient, so that the sums are too few to reconstruct rows.</summary>
    public const int RowsPerCoefficient = 10;

    private readonly RowExpression[] _variables;
    private readonly List<(int[] Term, RowExpression Value)> _columns = [];

    private DesignMatrix(ModelFormula formula, RowExpression[] variables, bool hasBaseline)
    {
        _variables = variables;
        List<int[]> spanned =
            formula.HasIntercept || hasBaseline
                ?
                [
                    [],
                ]
                : [];
        if (formula.HasIntercept && !hasBaseline)
        {
            _columns.Add(([], Product([]) with { Name = "Intercept" }));
        }

        foreach (int[] term in formula.Terms)
        {
            // A factor drops its reference category if the model already spans the term without it. Otherwise it spans that, too.
            IEnumerable<RowExpression[]> products =
            [
                [],
            ];
            foreach (int variable in term)
            {
                int[] margin = [.. term.Where(other => other != variable)];
                var coded = Code(variables[variable], dropsReference: spanned.Exists(known => known.SequenceEqual(margin)));
                products = products.SelectMany(_ => coded, (before, next) => (RowExpression[])[.. before, next]);
                spanned.AddRange(variables[variable].HasLevels ? [margin] : []);
            }

            spanned.Add(term);
            _columns.AddRange(products.Take(MaxColumns + 1).Select(factors => (term, Product(factors))));
        }

        Columns = [.. _columns.Select(column => column.Value)];
    }

    public RowExpression[] Columns { get; }

    public bool HasIntercept => _columns is [{ Term: [] }, ..];

    public IEnumerable<string> References => _variables.Where(v => v.HasLevels).Select(v => $"{v.Name} = {v.Levels[0]}");

    /// <summary>Each term that no interaction contains, with the columns that remain without it, as in R's <c>drop1</c>.</summary>
    public IEnumerable<(string Term, int[] Remaining)> Droppable =>
        from term in _columns.Select(column => column.Term).Distinct()
        where term.Length > 0 && !_columns.Exists(other => other.Term.Length > term.Length && !term.Except(other.Term).Any())
        select (NameOf(term), Enumerable.Range(0, _columns.Count).Where(i => _columns[i].Term != term).ToArray());

    /// <summary>An upper bound on the columns, and on the cells that are screened.</summary>
    public static long CellsOf(ModelFormula formula) =>
        1
        + (long)
            Math.Min(
                int.MaxValue,
                formula.Terms.Sum(term => term.Aggregate(1.0, (n, v) => n * Math.Max(1, formula.Variables[v].Levels.Length)))
            );

    /// <summary>Builds the design once every coefficient is known to rest on enough rows.</summary>
    /// <param name="study">The question.</param>
    /// <param name="formula">Its formula.</param>
    /// <param name="hasBaseline">Whether a baseline hazard takes the intercept's place.</param>
    public static async Task<DesignMatrix> OfAsync(Study study, ModelFormula formula, bool hasBaseline)
    {
        var variables = await RareCategories.MergeAsync(study, Array.ConvertAll(formula.Variables, formula.Releveled));
        var design = new DesignMatrix(formula, variables, hasBaseline);
        long allowed = Math.Min(MaxColumns, study.Rows / RowsPerCoefficient);
        if (design.Columns.Length == 0 || design.Columns.Length > allowed)
        {
            throw new StudyRefusal(
                $"the model has {design.Columns.Length} coefficients, and {study.Rows} rows allow 1 to {allowed} "
                    + $"({RowsPerCoefficient} rows for each); change the terms or widen the filter"
            );
        }

        int[][] terms = Array.FindAll(formula.Terms, term => term is not [var one] || !variables[one].HasLevels);
        foreach (var (term, isEnough) in terms.Zip(await study.HaveEnoughAsync(Array.ConvertAll(terms, design.SupportOf))))
        {
            if (!isEnough)
            {
                throw new StudyRefusal(
                    $"a coefficient of '{design.NameOf(term)}' would rest on too few rows ({study.Minimum}); "
                        + "leave the term out or merge categories"
                );
            }
        }

        return design;
    }

    private static RowExpression[] Code(RowExpression variable, bool dropsReference)
    {
        var indicators = variable.Levels.Select(
            (label, level) =>
                ExpressionOperators.Map(FieldType.Number, variable, x => x == level ? 1 : 0) with
                {
                    Name = $"{variable.Name}[{(dropsReference ? "T." : "")}{label}]",
                    Key = $"{variable.Key}={level}",
                    Fields = variable.Fields,
                }
        );
        return variable.HasLevels ? [.. indicators.Skip(dropsReference ? 1 : 0)] : [variable];
    }

    private static RowExpression Product(RowExpression[] factors)
    {
        return new(FieldType.Number, Multiply)
        {
            Name = string.Join(':', factors.Select(f => f.Name)),
            Key = string.Join(':', factors.Select(f => f.Key)),
            Fields = [.. factors.SelectMany(f => f.Fields)],
        };

        double Multiply(double[] row)
        {
            double product = 1;
            foreach (var factor in factors)
            {
                product *= factor.Evaluate(row);
            }

            return product;
        }
    }

    private string NameOf(int[] term) => string.Join(':', term.Select(variable => _variables[variable].Name));

    private Tabulation SupportOf(int[] term)
    {
        var kinds = term.Select(variable => _variables[variable]).ToLookup(variable => variable.HasLevels);
        var cells = Tabulation.Of([.. kinds[true]]);
        return kinds[false].Any() ? cells.Varying(Product([.. kinds[false]])) : cells;
    }
}
