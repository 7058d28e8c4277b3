using DemoFl.Learning;
using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>A regression by maximum likelihood. The model and those for its likelihood-ratio tests are fitted in the same rounds.</summary>
internal abstract class ModelAnalysis : Analysis
{
    /// <summary>Larger models get no test per term, because each test is another fit.</summary>
    public const int MaxTestedColumns = 20;

    /// <summary>The usual rule of thumb for the normal approximation over groups.</summary>
    private const int MinGroups = 30;

    /// <summary>The analyst's case weights, or null. A question never has both these and propensity weights.</summary>
    private readonly RowExpression? _weights;

    protected ModelAnalysis(StudyQuestion question)
        : base(question)
    {
        Formula = new ModelFormula(Scope, question.Formula);
        _weights = question.Weights is { } text ? Scope.Bind(text).RequireNumber() : null;
        if (question.IsStrict && Formula.Splines.Count > 0)
        {
            throw new ExpressionException(
                question.Formula!,
                "knots can single out a row; ask in a plan that the owners approve, or at level audited"
            );
        }
    }

    public override Imputation? Imputation => field ??= Imputation.Of(this);

    public override IEnumerable<RowExpression> Required => Imputation is null ? Variables : Variables.Except(Formula.Variables);

    public override IEnumerable<RowExpression> Multipliers => Formula.Offsets.Append(_weights).OfType<RowExpression>();

    public override IEnumerable<RowExpression> RowFactors => _weights is null ? [] : [_weights];

    public override IEnumerable<RowExpression> Compared
    {
        get
        {
            var factorsAndMainEffects = Formula.Variables.Where(IsFactorOrMainEffect);
            return Survival is null ? factorsAndMainEffects.Append(Outcome) : factorsAndMainEffects;

            bool IsFactorOrMainEffect(RowExpression variable, int index)
            {
                bool isMainEffect = Formula.Terms.Any(term => term is [var only] && only == index);
                return variable.HasLevels || isMainEffect;
            }
        }
    }

    public override RowExpression? Unit => Formula.Groups.Unit;

    public override string AdviceOnRepeats =>
        $"Add cluster(ID){(Survival is null ? " or (1 | ID)" : "")} to the formula, where ID is the column that identifies a person.";

    public override long MaxValues
    {
        get
        {
            int categories = Formula.Variables.Sum(variable => variable.Levels.Length);
            long cells = DesignMatrix.CellsOf(Formula) + categories;
            int testedWidth = (int)Math.Min(cells, MaxTestedColumns);
            int fullWidth = (int)Math.Min(cells, DesignMatrix.MaxColumns);

            // The null model, and the model without each term.
            int reducedModels = 1 + Formula.Terms.Length;
            int ofReducedModels = reducedModels * LikelihoodSums.LengthOf(testedWidth);
            int ofFullModel = LikelihoodSums.LengthOf(fullWidth);
            return cells + ofReducedModels + ofFullModel;
        }
    }

    public override IEnumerable<Products> Weights
    {
        get
        {
            RowExpression[] multiplier = _weights is null ? [] : [_weights];
            RowExpression[] intercept = [];
            var stratumFactors = Strata?.Factors ?? [];
            var ofFormula = Formula.Terms.SelectMany(ExpandSplines);
            RowExpression[][] terms = [.. ofFormula, [Outcome], stratumFactors, intercept];

            // With trials, the information has the product of both weights, and the score only the case weight.
            RowExpression[][] multipliers = [.. new[] { multiplier, [.. RowFactors] }.DistinctBy(factors => factors.Length)];
            RowExpression[][] weightedTerms = [.. multipliers.SelectMany(_ => terms, (factors, term) => term.Concat(factors).ToArray())];
            return [new Products(weightedTerms, [.. Variables]) { Groups = Formula.Groups.Averaged }];
        }
    }

    public ModelFormula Formula { get; }

    /// <summary>The outcome or event, which the score multiplies with every column.</summary>
    public abstract RowExpression Outcome { get; }

    /// <summary>Whether this is a propensity model. Its <see cref="PropensityFit"/> then counts the sites that inform it.</summary>
    public bool IsOfTreatment { get; init; }

    /// <summary>
    /// Whether the cross product of two indicators has more than the number of rows in both, so that it exposes a row that is alone there.
    /// </summary>
    public virtual bool ExposesPairs => false;

    /// <summary>The variables apart from the outcome.</summary>
    protected IEnumerable<RowExpression> Predictors => [.. Formula.Variables, .. Multipliers, .. Formula.Groups.Variables];

    protected bool IsWeighted => _weights is not null || Propensity is not null;

    protected virtual bool IsRobust => Question.Robust || Propensity is not null || Formula.Groups.Cluster is not null;

    /// <summary>Whether terms are tested by refitting. Correlated rows, estimated weights and imputations need Wald tests.</summary>
    protected virtual bool HasLikelihoodTests =>
        Propensity is null && Imputation is null && Formula.Groups is { Random: null, Cluster: null };

    /// <summary>Whether clustered errors are scaled by G / (G - 1) for G clusters.</summary>
    protected virtual bool AdjustsForClusters => true;

    /// <summary>The factor of a covariance that is estimated from this many clusters.</summary>
    public double FactorFor(long clusters) => AdjustsForClusters ? clusters / (clusters - 1.0) : 1;

    /// <summary>The model without tests of its terms, and without a random intercept.</summary>
    public abstract Task<FittedModel> FitAloneAsync(Study study);

    /// <summary>The model's columns, once the outcome and the design have passed the rules on small cells.</summary>
    public abstract Task<DesignMatrix> CheckedDesignAsync(Study study);

    /// <summary>The groups at all sites. Warns if they are too few for Wald tests, which a validation does not show.</summary>
    public static async Task<long> CountGroupsAsync(Study study, RowExpression group)
    {
        double[] sum = await study.Sums.SumAsync(1, rows => [CountAtSite(rows)]);
        long groups = (long)sum[0];
        if (groups < MinGroups && study.Analysis is ModelAnalysis)
        {
            study.Diagnostics.Add(
                StudyCodes.TooFewClusters.Of(
                    group.Name,
                    $"There are only {groups} groups of '{group.Name}'. With fewer than {MinGroups}, intervals can be too narrow and "
                        + "p-values too small, above all for terms that are constant within a group."
                )
            );
        }

        return groups;

        int CountAtSite(StudyRows rows) => rows[group].Distinct().Count();
    }

    /// <summary>Each row's cluster; null if the formula has none.</summary>
    protected double[]? ClusterIds(StudyRows rows)
    {
        var cluster = Formula.Groups.Cluster;
        return cluster is null ? null : rows[cluster];
    }

    /// <summary>Tests whether effects differ between sites, if the formula names strata.</summary>
    protected async Task<FittedModel> WithHeterogeneityAsync(FittedModel model)
    {
        if (Formula.Groups.Strata is null || Imputation is not null)
        {
            return model;
        }

        if (IsRobust)
        {
            return model with
            {
                Remarks = [.. model.Remarks, "Effects are tested for differences between sites only without robust errors."],
            };
        }

        return await Heterogeneity.AddAsync(model, SumsAtEstimate);

        LikelihoodSums SumsAtEstimate(StudyRows rows) => model.SumsOf(rows, model.Fit, ofResiduals: false);
    }

    /// <summary>A term as products of variables, one for each column of its splines.</summary>
    private List<RowExpression[]> ExpandSplines(int[] term)
    {
        List<RowExpression[]> products = [Array.Empty<RowExpression>()];
        foreach (int index in term)
        {
            var variable = Formula.Variables[index];
            RowExpression[] columns = [variable];
            if (Formula.Splines.TryGetValue(variable.Key, out var spline))
            {
                columns = spline.Columns;
            }

            List<RowExpression[]> extended = [];
            foreach (var product in products)
            {
                foreach (var column in columns)
                {
                    extended.Add([.. product, column]);
                }
            }

            products = extended;
        }

        return products;
    }

    /// <summary>The design, once it has passed the rules on small cells and the linear test.</summary>
    protected async Task<DesignMatrix> DesignAsync(Study study)
    {
        if (Formula.Misreadings is [var misreading, ..])
        {
            throw new StudyRefusal(misreading);
        }

        bool hasBaseline = Strata is not null;
        var design = await DesignMatrix.OfAsync(study, Formula, hasBaseline);
        if (Strata is not null && !IsOfTreatment)
        {
            await study.InformingSites.RequireAsync(design, Strata, InformativeStrata(study));
        }

        var outcome = Outcome.HasLevels ? Outcome with { Type = Tables.FieldType.YesNo } : Outcome;
        RowExpression[] columns = outcome.IsIndicator ? [.. design.Columns, outcome] : design.Columns;
        var indicators = design.Variables.SelectMany(DesignMatrix.IndicatorsOf);
        await IsolationTest.RequireAsync(study, columns, indicators.Append(outcome), Strata, ExposesPairs ? outcome : null);
        if (study.IsStrict && Strata is { Factors: not [] })
        {
            // Centring within strata hides a row that is alone in one, but the logged weights have the strata's indicators.
            RowExpression[] withStrata = [.. columns, .. Strata.Indicators()];
            await IsolationTest.RequireAsync(study, withStrata, [outcome]);
        }

        if (study.IsStrict)
        {
            await RequireHiddenRowsAsync(study, design);
        }

        if (study.IsStrict && Formula.Groups.Cluster is not null)
        {
            await Dominance.RequireEvenPersonsAsync(study);
        }

        study.Diagnostics.AddRange(Formula.Groups.Warnings());
        await study.LoggedWeights.DeclareAsync();
        var scaled = await ScaledVariables.ScaleAsync(study.Sums, Formula, design.Variables);
        return new DesignMatrix(Formula, scaled, hasBaseline);
    }

    /// <summary>The test of whether the outcomes of a stratum's rows can inform a slope.</summary>
    protected abstract Func<StudyRows, int[], bool> InformativeStrata(Study study);

    /// <summary>A model's own rule of level strict, which is applied before its weights are logged.</summary>
    protected virtual Task RequireHiddenRowsAsync(Study study, DesignMatrix design) => Task.CompletedTask;

    /// <summary>A site's sums for one model.</summary>
    /// <param name="rows">The site's rows.</param>
    /// <param name="fit">The columns and coefficients.</param>
    /// <param name="ofResiduals">Whether to replace the information by the outer products of the rows' scores.</param>
    public delegate LikelihoodSums ModelSums(StudyRows rows, NewtonFit fit, bool ofResiduals);

    /// <summary>The case weights. None is 0, because the cohort leaves such rows out.</summary>
    protected double[] CaseWeights(Study study, StudyRows rows)
    {
        if (_weights is null)
        {
            return rows[study.Weighting?.Weight ?? RowExpression.One];
        }

        double[] weights = rows[_weights];
        if (!rows.Prepared("positive", [weights], ArePositive))
        {
            throw new NoAnswerException($"the weights '{_weights.Name}' are negative in some rows; exclude those with a filter");
        }

        return weights;

        bool ArePositive() => Array.TrueForAll(weights, weight => weight > 0);
    }

    /// <summary>The sum of the offsets.</summary>
    public double[] SumOffsets(StudyRows rows)
    {
        double[] sum = new double[rows.Count];
        Formula.Offsets.ForEach(offset => LikelihoodSums.AddTo(sum, 1, rows[offset]));
        return sum;
    }

    /// <summary>Fits the model and the null model, and estimates the covariance of the coefficients.</summary>
    /// <param name="study">The question.</param>
    /// <param name="design">The columns.</param>
    /// <param name="intercept">The intercept to start from.</param>
    /// <param name="withTests">Whether to fit the models without one term too.</param>
    /// <param name="sumsOf">A site's sums.</param>
    /// <param name="expectedSumsOf">The same with the expected information, if that differs from the observed one.</param>
    protected async Task<FittedModel> FitAsync(
        Study study,
        DesignMatrix design,
        double intercept,
        bool withTests,
        ModelSums sumsOf,
        ModelSums? expectedSumsOf = null
    )
    {
        int[] allColumns = [.. Enumerable.Range(0, design.Columns.Length)];
        var full = StartFit(allColumns);
        var tested = withTests && design.Columns.Length <= MaxTestedColumns ? design.Droppable : [];
        (string Term, NewtonFit Fit)[] reduced =
        [
            ("all terms", StartFit(design.HasIntercept ? [0] : [])),
            .. tested.Select(dropped => (dropped.Term, StartFit(dropped.Remaining))),
        ];
        NewtonFit[] allFits = [full, .. reduced.Select(model => model.Fit)];
        await NewtonRounds.IterateAsync(study, allFits, (rows, fit) => sumsOf(rows, fit, ofResiduals: false));

        double[][] inverse = full.Covariance!;
        if (expectedSumsOf is not null)
        {
            inverse = new CholeskyFactor(await InformationAsync(study, full, expectedSumsOf, ofResiduals: false)).Inverse();
        }

        var (covariance, remarks) = await CovarianceAsync(study, full, inverse, expectedSumsOf ?? sumsOf);
        bool showsCovariance = await CrossCells.AllowCovarianceAsync(study, Formula, design.Variables);
        return new FittedModel(study, design, full, covariance, reduced)
        {
            IsRobust = IsRobust,
            ShowsCovariance = showsCovariance,
            HasLikelihoodTests = withTests,
            Remarks = [.. remarks, .. ScaledVariables.RemarksOn(study, design.Variables)],
            RefitAsync = RefitAsync,
            SumsOf = sumsOf,
            IsInformative = InformativeStrata(study),
            FirstIntercept = intercept,
        };

        async Task<NewtonFit[]> RefitAsync(int count, Func<StudyRows, int, StudyRows> subset)
        {
            var fits = new NewtonFit[count];
            for (int i = 0; i < count; i++)
            {
                fits[i] = StartFit(allColumns);
            }

            await NewtonRounds.IterateAsync(study, fits, (rows, fit) =>
                sumsOf(subset(rows, Array.IndexOf(fits, fit)), fit, ofResiduals: false)
            );
            return fits;
        }

        NewtonFit StartFit(int[] indices) => NewFit(design, indices, intercept);
    }

    /// <summary>A fit of some of the design's columns. It starts from the intercept, with all slopes at 0.</summary>
    protected NewtonFit NewFit(DesignMatrix design, int[] indices, double intercept)
    {
        var columns = Array.ConvertAll(indices, i => design.Columns[i]);
        int interceptColumn = design.HasIntercept ? 0 : -1;
        double[] start = Array.ConvertAll(indices, i => i == interceptColumn ? intercept : 0);
        // A site's intercept absorbs its own properties, such as its region, and leaves the propensities right.
        bool mayDropAny = IsOfTreatment && Strata is not null;
        var basis = new ColumnBasis(columns, MayDrop) { Within = Strata?.Name };
        return new NewtonFit(columns, start) { Basis = basis };

        bool MayDrop(RowExpression column) => mayDropAny || design.IsInteraction(column);
    }

    private static async Task<double[][]> InformationAsync(Study study, NewtonFit converged, ModelSums sumsOf, bool ofResiduals)
    {
        double[] sums = await NewtonRounds.SumAsync(study, [converged], (rows, fit) => sumsOf(rows, fit, ofResiduals));
        return sums is [] ? throw Dominance.RefusalOf(study) : new LikelihoodSums(converged.Columns.Length, sums).Information;
    }

    /// <summary>The covariance in the design's columns, with notes on it: the inverse information, or the sandwich estimator.</summary>
    private async Task<(double[][] Covariance, string[] Remarks)> CovarianceAsync(
        Study study,
        NewtonFit converged,
        double[][] inverse,
        ModelSums sumsOf
    )
    {
        var inverseInformation = CreateMatrix.DenseOfRowArrays(inverse);
        var covariance = inverseInformation;
        if (IsRobust)
        {
            var scoreProducts = CreateMatrix.DenseOfRowArrays(await InformationAsync(study, converged, sumsOf, ofResiduals: true));
            covariance = inverseInformation * (scoreProducts * inverseInformation);
        }

        string[] remarks = Question.Robust ? ["Standard errors are robust (sandwich, HC0)."] : [];
        if (Formula.Groups.Cluster is { } cluster)
        {
            long clusters = await CountGroupsAsync(study, cluster);
            covariance *= FactorFor(clusters);
            remarks = [$"Standard errors are clustered by {cluster.Name} ({clusters:N0} clusters)."];
        }

        if (Unit is { } unit)
        {
            remarks = [.. remarks, $"Equal values of {unit.Name} at different sites count as different groups."];
        }

        double[][] inBasis = covariance.ToRowArrays();
        return (converged.Basis?.Original(inBasis) ?? inBasis, remarks);
    }
}
