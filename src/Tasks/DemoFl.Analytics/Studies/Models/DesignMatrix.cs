using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The columns of a formula's terms in treatment coding, named as by statsmodels.</summary>
internal sealed class DesignMatrix
{
    public const int MaxColumns = 100;

    /// <summary>The minimum rows per coefficient, so that the sums are too few to reconstruct rows.</summary>
    public const int RowsPerCoefficient = 10;

    /// <summary>
    /// Each column with its term, and the category of each of the term's variables; -1 for a number, and -1 - i for a spline's column i.
    /// </summary>
    private readonly List<(int[] Term, int[] Levels, RowExpression Value)> _columns = [];

    private readonly ModelFormula _formula;

    /// <summary>The period of each column that has one, by its key.</summary>
    private readonly Dictionary<string, (int Index, string Label)> _periods = [];

    public DesignMatrix(ModelFormula formula, RowExpression[] variables, bool hasBaseline)
        : this(formula, variables, hasBaseline, RCoding.Of(formula, hasBaseline)) { }

    /// <summary>A design whose coding, in the form of <see cref="RCoding.Of"/>, is given.</summary>
    public DesignMatrix(ModelFormula formula, RowExpression[] variables, bool hasBaseline, bool[][] coding)
    {
        Variables = variables;
        _formula = formula;
        if (formula.HasIntercept && !hasBaseline)
        {
            _columns.Add(([], [], Product([]) with { Name = "Intercept" }));
        }

        foreach (var (term, dropsReferences) in formula.Terms.Zip(coding))
        {
            IEnumerable<(int Level, RowExpression Value)[]> products =
            [
                [],
            ];
            foreach (var (variable, dropsReference) in term.Zip(dropsReferences))
            {
                var coded = Code(variables[variable], dropsReference);
                products = products.SelectMany(_ => coded, (before, next) => ((int, RowExpression)[])[.. before, next]);
            }

            foreach (var factors in products.Take(MaxColumns + 1))
            {
                int[] levels = Array.ConvertAll(factors, factor => factor.Level);
                var value = Product(Array.ConvertAll(factors, factor => factor.Value));
                _columns.Add((term, levels, value));
            }
        }

        Columns = [.. _columns.Select(column => column.Value)];
    }

    /// <summary>The same design, in which each term with a variable in <c>tt()</c> has its columns once for each period.</summary>
    public DesignMatrix(DesignMatrix constant, string[] periods)
    {
        Variables = constant.Variables;
        _formula = constant._formula;
        foreach (var ofTerm in constant._columns.GroupBy(column => column.Term))
        {
            if (!ofTerm.Key.Any(variable => _formula.TimeVarying.Contains(_formula.Variables[variable].Key)))
            {
                _columns.AddRange(ofTerm);
                continue;
            }

            foreach (var (index, label) in periods.Index())
            {
                foreach (var (term, levels, value) in ofTerm)
                {
                    var inPeriod = value with { Name = $"{value.Name}:period[{label}]", Key = $"{value.Key} in period {index}" };
                    _columns.Add((term, levels, inPeriod));
                    _periods[inPeriod.Key] = (index, label);
                }
            }
        }

        Columns = [.. _columns.Select(column => column.Value)];
    }

    /// <summary>The formula's variables, merged and with their references first.</summary>
    public RowExpression[] Variables { get; }

    public RowExpression[] Columns { get; }

    public bool HasIntercept => _columns is [{ Term: [] }, ..];

    /// <summary>The first category of each factor that some term leaves out.</summary>
    public IEnumerable<string> References =>
        Variables.Where((_, index) => HasReference(index)).Select(factor => $"{factor.Name} = {factor.Levels[0]}");

    /// <summary>Each term that no interaction contains, with the columns that remain without it, as in R's <c>drop1</c>.</summary>
    public IEnumerable<(string Term, int[] Remaining)> Droppable
    {
        get
        {
            var indices = Enumerable.Range(0, _columns.Count);
            foreach (int[] term in CodedTerms.Where(term => !IsMarginal(term)))
            {
                int[] remaining = [.. indices.Where(i => _columns[i].Term != term)];
                yield return (NameOf(term), remaining);
            }
        }
    }

    /// <summary>Each term with its columns.</summary>
    public IEnumerable<(string Term, RowExpression[] Columns)> Terms
    {
        get
        {
            foreach (int[] term in CodedTerms)
            {
                var own = _columns.Where(column => column.Term == term);
                yield return (NameOf(term), [.. own.Select(column => column.Value)]);
            }
        }
    }

    /// <summary>The terms that have a column, apart from the intercept.</summary>
    public IEnumerable<int[]> CodedTerms => _columns.Select(column => column.Term).Distinct().Where(term => term is not []);

    /// <summary>The index of the period outside which a column is 0; null if it holds in all.</summary>
    public int? PeriodOf(RowExpression column) => _periods.TryGetValue(column.Key, out var period) ? period.Index : null;

    /// <summary>A column, and the same product with any of its categories replaced by the reference that it is compared with.</summary>
    public RowExpression[] ContrastOf(int column)
    {
        var (term, levels, _) = _columns[column];
        List<RowExpression[]> products = [Array.Empty<RowExpression>()];
        foreach (var (at, level) in levels.Index())
        {
            var variable = Variables[term[at]];
            bool hasReference = _columns.TrueForAll(other => other.Term != term || other.Levels[at] > 0);
            RowExpression[] choices = level switch
            {
                -1 => [variable],
                < -1 => [_formula.Splines[variable.Key].Columns[-2 - level]],
                _ => [.. IndicatorsOf(variable).Where((_, other) => other == level || (other == 0 && hasReference))],
            };
            products = [.. products.SelectMany(_ => choices, (before, next) => (RowExpression[])[.. before, next])];
        }

        return [.. products.Select(Product)];
    }

    /// <summary>
    /// Whether a term has columns only for the rows in which one of its variables is 1, and no other term has the rest of it for the
    /// remaining rows. That holds for <c>treated</c> in <c>treated + treated:dose</c>.
    /// </summary>
    public bool IsConfinedBy(int[] term, int variable)
    {
        if (!_formula.IsNumberInR(_formula.Variables[variable]))
        {
            return false;
        }

        int at = term.IndexOf(variable);
        int[] margin = Array.FindAll(term, other => other != variable);
        bool hasMargin = Array.Exists(_formula.Terms, other => !other.Contains(variable) && margin.All(other.Contains));
        return !hasMargin && _columns.TrueForAll(column => column.Term != term || column.Levels[at] > 0);
    }

    /// <summary>Whether a column belongs to an interaction with a factor, whose cells need not all be estimable.</summary>
    public bool IsInteraction(RowExpression column)
    {
        var found = _columns.Find(known => known.Value.Key == column.Key);
        return found.Term is { Length: > 1 } && found.Levels.Any(level => level >= 0);
    }

    /// <summary>
    /// The lines of a journal's table: a factor's main effect has a heading, its reference, and a line for each category.
    /// </summary>
    public IEnumerable<ModelLine> LinesOf(ICategoryLabels labels)
    {
        foreach (var (index, (term, levels, value)) in _columns.Index())
        {
            string inPeriod = _periods.TryGetValue(value.Key, out var period) ? $" in {period.Label}" : "";
            if (term is not [var one] || levels[0] < 0)
            {
                var parts = term.Zip(levels, (v, level) =>
                    level < -1
                        ? $"{labels.Of(Variables[v] with { Name = Variables[v].Source })}, spline {-1 - level}"
                        : labels.Of(Variables[v]) + (level < 0 ? "" : $": {labels.Of(Variables[v], level)}")
                );
                yield return new ModelLine(term is [] ? "Intercept" : string.Join(" × ", parts) + inPeriod) { Column = index };
                continue;
            }

            if (index == 0 || _columns[index - 1].Term != term || PeriodOf(Columns[index - 1]) != PeriodOf(value))
            {
                yield return new ModelLine(labels.Of(Variables[one]) + inPeriod);
                if (levels[0] > 0)
                {
                    yield return new ModelLine($"  {labels.Of(Variables[one], 0)}") { IsReference = true };
                }
            }

            yield return new ModelLine($"  {labels.Of(Variables[one], levels[0])}") { Column = index };
        }
    }

    /// <summary>An upper bound on the columns, and on the cells that are screened.</summary>
    public static long CellsOf(ModelFormula formula)
    {
        double cells = formula.Terms.Sum(CellsOfTerm);
        return 1 + (long)Math.Min(int.MaxValue, cells);

        double CellsOfTerm(int[] term) =>
            term.Aggregate(1.0, (product, variable) => product * WidthOf(formula, formula.Variables[variable]));
    }

    /// <summary>Builds the design once every coefficient is known to rest on enough rows.</summary>
    /// <param name="study">The question.</param>
    /// <param name="formula">Its formula.</param>
    /// <param name="hasBaseline">Whether a baseline hazard takes the intercept's place.</param>
    public static async Task<DesignMatrix> OfAsync(Study study, ModelFormula formula, bool hasBaseline)
    {
        var variables = await MergeAsync(study, formula);
        var design = new DesignMatrix(formula, variables, hasBaseline);
        design.RequireRows(study);
        await DesignSupport.RequireAsync(study, design, formula);
        return design;
    }

    /// <exception cref="StudyRefusal">There is no coefficient, or there are too many for the rows.</exception>
    public void RequireRows(Study study)
    {
        if (Columns.Length > MaxColumns)
        {
            throw new StudyRefusal(
                $"the model has more than {MaxColumns} coefficients, counting the intercept and those of each category; leave terms "
                    + "out or merge categories"
            );
        }

        long allowed = Math.Min(MaxColumns, study.Counts.Rows / RowsPerCoefficient);
        if (Columns.Length == 0 || Columns.Length > allowed)
        {
            throw new StudyRefusal(
                $"the model has {Columns.Length} coefficients, and {study.Counts.Rows} rows allow 1 to {allowed} "
                    + $"({RowsPerCoefficient} rows for each); change the terms or widen the filter"
            );
        }
    }

    public string NameOf(int[] term) => string.Join(':', term.Select(variable => Variables[variable].Name));

    private static int WidthOf(ModelFormula formula, RowExpression variable) =>
        formula.Splines.TryGetValue(variable.Key, out var spline) ? spline.Columns.Length : Math.Max(1, variable.Levels.Length);

    /// <summary>Merges rare categories, and puts each reference first. Neighbours on a scale are found before that.</summary>
    private static async Task<RowExpression[]> MergeAsync(Study study, ModelFormula formula)
    {
        var variables = await RareCategories.MergeAsync(study, formula.Variables);
        return [.. formula.Variables.Zip(variables, (stated, merged) => WithReference(merged, ReferenceOf(stated, merged)))];

        string? ReferenceOf(RowExpression stated, RowExpression merged) => formula.ReferenceOf(stated)?.CategoryIn(study, stated, merged);

        RowExpression WithReference(RowExpression merged, string? reference)
        {
            if (reference == RareCategories.Other)
            {
                reference = merged.OtherLabel ?? reference;
            }

            if (reference is null || merged.Levels.Contains(reference))
            {
                return ModelFormula.Releveled(merged, reference);
            }

            string holder = study.Labels.MergedInto(merged, reference)
                ?? throw new StudyRefusal($"the reference {reference} of '{merged.Name}' has too few rows; choose a frequent category");
            return ModelFormula.Releveled(merged, holder);
        }
    }

    /// <summary>One column for each category; none for a number.</summary>
    public static IEnumerable<RowExpression> IndicatorsOf(RowExpression variable) =>
        variable.Levels.Select((label, level) => Indicator(variable, level, label));

    private static RowExpression Indicator(RowExpression variable, int level, string label) =>
        ExpressionOperators.Map(FieldType.YesNo, variable, x => x == level ? 1 : 0) with
        {
            Name = $"{variable.Name}[{label}]",
            Key = $"{variable.Key}={level}",
            Fields = variable.Fields,
        };

    private (int Level, RowExpression Value)[] Code(RowExpression variable, bool dropsReference)
    {
        if (_formula.Splines.TryGetValue(variable.Key, out var spline))
        {
            return [.. spline.Columns.Select((column, i) => (-2 - i, column))];
        }

        var indicators = variable.Levels.Select((label, level) => Indicator(variable, level, dropsReference ? $"T.{label}" : label));
        return variable.HasLevels ? [.. indicators.Index().Skip(dropsReference ? 1 : 0)] : [(-1, variable)];
    }

    public static RowExpression Product(RowExpression[] factors)
    {
        var evaluate = factors is [var only] ? only.Evaluate : Multiply;
        return new(Array.TrueForAll(factors, f => f.IsIndicator) ? FieldType.YesNo : FieldType.Number, evaluate)
        {
            Levels = [],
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

    /// <summary>Whether some term leaves out a variable's first category.</summary>
    private bool HasReference(int variable)
    {
        foreach (var term in _columns.GroupBy(column => column.Term))
        {
            int at = term.Key.IndexOf(variable);
            if (at >= 0 && term.All(column => column.Levels[at] > 0))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether an interaction of a higher order contains a term.</summary>
    private bool IsMarginal(int[] term) => CodedTerms.Any(other => other.Length > term.Length && term.All(other.Contains));
}

/// <summary>A line of a model's table or forest plot: a coefficient, a reference category, or else a heading.</summary>
/// <param name="Label">Indented by two spaces below a heading.</param>
internal sealed record ModelLine(string Label)
{
    /// <summary>The index of the design's column, if the line has a coefficient.</summary>
    public int? Column { get; init; }

    public bool IsReference { get; init; }

    /// <summary>Whether the line is indented beneath its variable.</summary>
    public bool IsCategory => Label is [' ', ' ', ..];
}
