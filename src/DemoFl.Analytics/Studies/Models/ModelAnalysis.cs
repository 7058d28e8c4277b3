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
    private const int LeastGroups = 30;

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

    public override IEnumerable<RowExpression> Multipliers => Formula.Offsets.Append(_weights).OfType<RowExpression>();

    public override IEnumerable<RowExpression> Compared =>
        Formula
            .Variables.Where(
                (variable, index) => variable.HasLevels || Array.Exists(Formula.Terms, term => term is [var only] && only == index)
            )
            .Concat(Survival is null ? [Outcome] : []);

    public override RowExpression? Unit => Formula.Groups.Unit;

    public override string AdviceOnRepeats =>
        $"Add cluster(ID){(Survival is null ? " or (1 | ID)" : "")} to the formula, where ID is the column that identifies a person.";

    public override long MaxValues
    {
        get
        {
            long cells = DesignMatrix.CellsOf(Formula) + Formula.Variables.Sum(variable => variable.Levels.Length);
            int tests = (1 + Formula.Terms.Length) * LikelihoodSums.LengthOf((int)Math.Min(cells, MaxTestedColumns));
            return cells + tests + LikelihoodSums.LengthOf((int)Math.Min(cells, DesignMatrix.MaxColumns));
        }
    }

    public override IEnumerable<Products> Weights
    {
        get
        {
            RowExpression[] multiplier = _weights is null ? [] : [_weights];
            var terms = Formula
                .Terms.SelectMany(Expanded)
                .Concat([
                    [Outcome],
                    Strata?.Factors ?? [],
                    [],
                ]);
            return
            [
                new([.. terms.Select(term => (RowExpression[])[.. term, .. multiplier])], [.. Variables])
                {
                    Groups = Formula.Groups.Averaged,
                },
            ];
        }
    }

    public ModelFormula Formula { get; }

    /// <summary>The outcome or event, which the score multiplies with every column.</summary>
    public abstract RowExpression Outcome { get; }

    /// <summary>Whether this is a propensity model. Its <see cref="Propensity"/> then counts the sites that inform it.</summary>
    public bool IsOfTreatment { get; init; }

    /// <summary>The variables apart from the outcome.</summary>
    protected IEnumerable<RowExpression> Predictors => [.. Formula.Variables, .. Multipliers, .. Formula.Groups.Variables];

    protected bool IsWeighted => _weights is not null || Propensity is not null;

    protected bool IsRobust => Question.Robust || Propensity is not null || Formula.Groups.Cluster is not null;

    /// <summary>Whether terms are tested by refitting. Correlated rows and estimated weights need Wald tests instead.</summary>
    protected bool HasLikelihoodTests => Propensity is null && Formula.Groups is { Random: null, Cluster: null };

    /// <summary>Whether clustered errors are scaled by G / (G - 1) for G clusters.</summary>
    protected virtual bool AdjustsForClusters => true;

    /// <summary>The factor of a covariance that is estimated from this many clusters.</summary>
    public double FactorFor(long clusters) => AdjustsForClusters ? clusters / (clusters - 1.0) : 1;

    /// <summary>The model without tests of its terms, and without a random intercept.</summary>
    public abstract Task<FittedModel> FitAloneAsync(Study study);

    /// <summary>The groups at all sites. Warns if they are too few for Wald tests, which a validation does not show.</summary>
    public static async Task<long> CountGroupsAsync(Study study, RowExpression group)
    {
        long groups = (long)(await study.SumAsync(1, rows => [rows[group].Distinct().Count()]))[0];
        if (groups < LeastGroups && study.Analysis is ModelAnalysis)
        {
            study.Diagnostics.Add(
                StudyCodes.TooFewClusters.Of(
                    group.Name,
                    $"There are only {groups} groups of '{group.Name}'. With fewer than {LeastGroups}, intervals can be too narrow and "
                        + "p-values too small, above all for terms that are constant within a group."
                )
            );
        }

        return groups;
    }

    protected double[]? ClustersOf(StudyRows rows) => Formula.Groups.Cluster is { } cluster ? rows[cluster] : null;

    /// <summary>Tests whether effects differ between sites, if the formula names strata.</summary>
    protected async Task<FittedModel> WithHeterogeneityAsync(FittedModel model, ModelSums sumsOf) =>
        Formula.Groups.Strata is null ? model
        : IsRobust
            ? model with
            {
                Remarks = [.. model.Remarks, "Effects are tested for differences between sites only without robust errors."],
            }
        : await Heterogeneity.AddAsync(model, rows => sumsOf(rows, model.Fit, ofResiduals: false));

    /// <summary>A term as products of variables, one for each column of its splines.</summary>
    private IEnumerable<RowExpression[]> Expanded(int[] term) =>
        term.Select(i => Formula.Variables[i])
            .Select(variable => Formula.Splines.TryGetValue(variable.Key, out var spline) ? spline.Columns : [variable])
            .Aggregate(
                (IEnumerable<RowExpression[]>)
                    [
                        [],
                    ],
                (products, columns) => products.SelectMany(_ => columns, (before, next) => (RowExpression[])[.. before, next])
            );

    /// <summary>The design, once it has passed the rules on small cells and the linear test.</summary>
    protected async Task<DesignMatrix> DesignAsync(Study study)
    {
        bool hasBaseline = Strata is not null;
        var design = await DesignMatrix.OfAsync(study, Formula, hasBaseline);
        if (study.ChecksSites && Strata is not null && !IsOfTreatment)
        {
            await study.InformingSites.RequireAsync(design, Strata, InformativeStrata(study));
        }

        var outcome = Outcome.HasLevels ? Outcome with { Type = Tables.FieldType.YesNo } : Outcome;
        RowExpression[] columns = [.. design.Columns, .. outcome.IsIndicator ? [outcome] : (RowExpression[])[]];
        await IsolationTest.RequireAsync(study, columns, design.Variables.SelectMany(DesignMatrix.IndicatorsOf).Append(outcome), Strata);
        if (study.IsStrict && Strata is { Factors: not [] })
        {
            // Centring within strata hides a row that is alone in one, but the logged weights have the strata's indicators.
            await IsolationTest.RequireAsync(study, [.. columns, .. Strata.Indicators()], [outcome]);
        }

        if (study.IsStrict && study.Rules.TestsIsolatedRows)
        {
            await RequireHiddenRowsAsync(study, design);
        }

        if (study.IsStrict && Formula.Groups.Cluster is not null)
        {
            await Dominance.RequireEvenPersonsAsync(study);
        }

        study.Diagnostics.AddRange(Formula.Groups.Warnings());
        await study.DeclareWeightsAsync();
        return new DesignMatrix(Formula, await ScaledVariables.ScaleAsync(study, Formula, design.Variables), hasBaseline);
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

    /// <summary>The case weights. Zero is refused, because weightless rows would pad the counts of a tiny subgroup.</summary>
    protected double[] WeightsOf(StudyRows rows) =>
        _weights is null ? rows[Propensity?.Weight ?? RowExpression.One]
        : Array.TrueForAll(rows[_weights], weight => weight > 0) ? rows[_weights]
        : throw new NoAnswerException($"the weights '{_weights.Name}' are not all positive; exclude such rows with a filter");

    /// <summary>The sum of the offsets.</summary>
    public double[] OffsetsOf(StudyRows rows)
    {
        double[] sum = new double[rows.Count];
        Formula.Offsets.ForEach(offset => LikelihoodSums.AddTo(sum, 1, rows[offset]));
        return sum;
    }

    /// <param name="study">The question.</param>
    /// <param name="design">The columns.</param>
    /// <param name="intercept">The intercept to start from.</param>
    /// <param name="withTests">Whether to fit the models without one term too.</param>
    /// <param name="sumsOf">A site's sums.</param>
    protected async Task<FittedModel> FitAsync(Study study, DesignMatrix design, double intercept, bool withTests, ModelSums sumsOf)
    {
        var full = Begin([.. Enumerable.Range(0, design.Columns.Length)]);
        var tested = withTests && design.Columns.Length <= MaxTestedColumns ? design.Droppable : [];
        (string Term, NewtonFit Fit)[] reduced =
        [
            ("all terms", Begin(design.HasIntercept ? [0] : [])),
            .. tested.Select(t => (t.Term, Begin(t.Remaining))),
        ];
        await IterateAsync(study, [full, .. reduced.Select(model => model.Fit)], (rows, fit) => sumsOf(rows, fit, ofResiduals: false));

        var covariance = CreateMatrix.DenseOfRowArrays(full.Covariance!);
        if (IsRobust)
        {
            double[] sums = await SumAsync(study, [full], (rows, fit) => sumsOf(rows, fit, ofResiduals: true));
            var residuals = sums is [] ? throw Dominance.RefusalOf(study) : new LikelihoodSums(full.Columns.Length, sums);
            covariance *= CreateMatrix.DenseOfRowArrays(residuals.Information) * covariance;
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

        return new FittedModel(study, design, full, full.Basis?.Original(covariance.ToRowArrays()) ?? covariance.ToRowArrays(), reduced)
        {
            IsRobust = IsRobust,
            ShowsCovariance = await CrossCells.AllowCovarianceAsync(study, Formula, design.Variables),
            HasLikelihoodTests = withTests,
            Remarks = remarks,
            RefitAsync = RefitAsync,
            SumsOf = sumsOf,
            IsInformative = InformativeStrata(study),
            FirstIntercept = intercept,
        };

        async Task<NewtonFit[]> RefitAsync(int count, Func<StudyRows, int, StudyRows> subset)
        {
            NewtonFit[] fits = [.. Enumerable.Range(0, count).Select(_ => Begin([.. Enumerable.Range(0, design.Columns.Length)]))];
            await IterateAsync(study, fits, (rows, fit) => sumsOf(subset(rows, Array.IndexOf(fits, fit)), fit, ofResiduals: false));
            return fits;
        }

        // A site's intercept absorbs its own properties, such as its region, and leaves the propensities right.
        bool MayDrop(RowExpression column) => (IsOfTreatment && Strata is not null) || design.IsInteraction(column);

        NewtonFit Begin(int[] indices)
        {
            var columns = Array.ConvertAll(indices, i => design.Columns[i]);
            return new(columns, Array.ConvertAll(indices, i => i == 0 && design.HasIntercept ? intercept : 0))
            {
                Basis = study.Rules.UsesColumnBasis ? new ColumnBasis(columns, MayDrop) { Within = Strata?.Name } : null,
            };
        }
    }

    /// <summary>Takes Newton steps until every model has converged.</summary>
    public static async Task IterateAsync(Study study, NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf)
    {
        study.HasBegunFit = true;
        int withheld = 0;
        while (withheld + fits.Max(fit => fit.Steps) < NewtonFit.MaxSteps)
        {
            if (!await StepAsync(study, fits, sumsOf))
            {
                if (!Array.TrueForAll(fits, fit => fit.Halve()))
                {
                    throw Dominance.RefusalOf(study);
                }

                withheld++;
                continue;
            }

            fits = Array.FindAll(fits, fit => fit.Covariance is null);
            if (fits is [])
            {
                return;
            }
        }

        throw withheld > 0 ? Dominance.RefusalOf(study) : fits[0].Divergence;
    }

    /// <summary>Takes one step of every fit; false if a site withheld its sums.</summary>
    private static async Task<bool> StepAsync(Study study, NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf)
    {
        bool isHidden = study.Analysis.HidesCrossProducts;
        double[] values = await SumAsync(
            study,
            fits,
            sumsOf,
            isHidden ? sums => fits.Single().StepAndSave(new(fits[0].Columns.Length, sums)) : null
        );
        int end = 0;
        foreach (var fit in values is [] ? [] : fits)
        {
            if (isHidden)
            {
                fit.Restore(values);
            }
            else
            {
                int start = end;
                end += LikelihoodSums.LengthOf(fit.Columns.Length);
                fit.Step(new(fit.Columns.Length, values[start..end]));
            }
        }

        return values is not [];
    }

    private static Task<double[]> SumAsync(
        Study study,
        NewtonFit[] fits,
        Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf,
        Func<double[], double[]>? redact = null
    ) =>
        Dominance.SumAsync(
            study,
            Array.ConvertAll(fits, fit => LikelihoodSums.LengthOf(fit.Columns.Length)),
            rows => fits.Select(fit => sumsOf(rows, fit)).Select(sums => (sums.Values, sums.Weights)),
            redact
        );
}
