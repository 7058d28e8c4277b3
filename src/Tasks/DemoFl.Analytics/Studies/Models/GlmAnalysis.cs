using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A generalised linear model from a formula.</summary>
internal sealed class GlmAnalysis : ModelAnalysis
{
    public const string Name = "glm";

    /// <summary>The outcome as the formula states it, before any scaling. Its type fits the family.</summary>
    private readonly RowExpression _outcome;
    private readonly RegressionFamily _family;
    private readonly GlmVariant _variant;

    /// <summary>Null unless the outcome is written with <c>cbind</c>.</summary>
    private readonly Trials? _trials;

    public GlmAnalysis(StudyQuestion question)
        : base(question)
    {
        if (Formula.Response.IsCall("Surv"))
        {
            throw Formula.Response.Error("survival times need the task cox");
        }

        _trials = Trials.Of(Scope, Formula.Response);
        (_family, _outcome) = ChooseFamily(_trials?.Proportion ?? Formula.Bind(Formula.Response), question.Family);
        _variant = GlmVariant.Find(question.Family) ?? GlmVariant.Of(_family);
        if (Formula.TimeVarying.Count > 0)
        {
            throw new ExpressionException(question.Formula!, "tt() needs the task cox");
        }

        if (Formula.Groups.Random is not null && !_variant.IsPlain)
        {
            throw new ExpressionException(
                question.Formula!,
                $"the family {_variant.Name} takes no random intercept; use cluster() instead"
            );
        }

        if (_trials is not null && _family != RegressionFamily.Binomial)
        {
            throw Formula.Response.Error("for the counts of events and of other trials, set family to binomial; a model has one outcome");
        }

        if (Formula.Groups.Random is not null && IsRobust)
        {
            throw new ExpressionException(
                question.Formula!,
                "a random intercept takes neither robust errors nor propensity weights; use cluster() instead"
            );
        }

        if (HasRandomSites && !question.IsApproved)
        {
            throw new ExpressionException(
                question.Formula!,
                "the sums of a few sites' random intercepts can be solved for each site; use strata(site), or ask in a "
                    + "plan that the owners approve"
            );
        }
    }

    public override IEnumerable<RowExpression> Variables => _trials is null ? [_outcome, .. Predictors] : Predictors;

    /// <summary>The two counts of a <c>cbind</c> outcome; empty for any other.</summary>
    public RowExpression[] TrialCounts => _trials?.Counts ?? [];

    public override IEnumerable<RowExpression> Multipliers => [.. TrialCounts, .. base.Multipliers];

    public override IEnumerable<RowExpression> RowFactors => _trials is null ? base.RowFactors : [.. base.RowFactors, _trials.Total];

    /// <summary>Whether a binomial outcome may lie between 0 and 1: a share of trials, whose number is the row's weight.</summary>
    public bool AllowsProportions => _family == RegressionFamily.Binomial && RowFactors.Any() && !BinaryOutcome.IsOne(_outcome);

    /// <summary>The strata that a propensity model takes from the outcome model, unless its formula names some.</summary>
    public SiteStrata? AddedStrata { get; init; }

    public override RowExpression Outcome => _outcome;

    public GlmVariant Variant => _variant;

    public override IEnumerable<RowExpression> Events => _family == RegressionFamily.Binomial && _trials is null ? [_outcome] : [];

    public override IEnumerable<ValueRule> ValueRules =>
        _family switch
        {
            _ when _trials is not null => [.. base.ValueRules, .. TrialCounts.Select(ValueRule.Count)],
            _ when AllowsProportions => [.. base.ValueRules, ValueRule.Proportion(_outcome)],
            RegressionFamily.Binomial => [.. base.ValueRules, ValueRule.Binary(_outcome)],
            RegressionFamily.Poisson => [.. base.ValueRules, ValueRule.NonNegative(_outcome)],
            _ => base.ValueRules,
        };

    public override SiteStrata? Strata => Formula.Groups.Strata ?? AddedStrata;

    /// <summary>
    /// Robust errors sum squared residuals, and a link that is not canonical weights the outcomes. The other families sum variances, which
    /// give a row's further predictors.
    /// </summary>
    public override bool ExposesPairs => IsRobust || !IsCanonical || (_family != RegressionFamily.Gaussian && Predictors.Skip(2).Any());

    /// <summary>Whether it is Zou's modified Poisson regression (American Journal of Epidemiology 159, 2004).</summary>
    private bool IsOfRisks => _family == RegressionFamily.Poisson && IsRobust && BinaryOutcome.IsOne(_outcome) && Formula.Offsets is [];

    private bool IsCanonical => _variant != GlmVariant.LogBinomial && _variant != GlmVariant.NegativeBinomial;

    /// <summary>Whether the formula has <c>(1 | site)</c>, the only group that reads no column.</summary>
    private bool HasRandomSites => Formula.Groups.Random is { Fields.IsEmpty: true };

    /// <summary>The family that the key names, or else that of the outcome's type.</summary>
    /// <exception cref="ExpressionException">The outcome's type rules the family out.</exception>
    public static (RegressionFamily Family, RowExpression Outcome) ChooseFamily(RowExpression outcome, string? named)
    {
        var ofType = outcome.HasLevels || BinaryOutcome.IsOne(outcome) ? RegressionFamily.Binomial : RegressionFamily.Gaussian;
        var family = GlmVariant.Find(named)?.Family ?? ofType;
        bool isBinary = family == RegressionFamily.Binomial || BinaryOutcome.IsOne(outcome);
        return (family, isBinary ? BinaryOutcome.Require(outcome) : outcome.RequireNumber());
    }

    public override async Task<DesignMatrix> CheckedDesignAsync(Study study)
    {
        if ((await study.Cells.HaveEnoughAsync(VaryingRows())).Contains(false))
        {
            throw new StudyRefusal(
                $"too few rows differ from the rest in '{_outcome.Name}' ({study.SmallCells.Minimum}); widen the filter"
            );
        }

        return await DesignAsync(study);
    }

    /// <exception cref="NoAnswerException">A value does not fit the family.</exception>
    public GlmResponse ResponseAt(Study study, StudyRows rows) =>
        new(OutcomeValues(rows, _outcome), PriorWeights(study, rows), SumOffsets(rows));

    /// <summary>Checks the outcome and the design, and fits the model without a random intercept.</summary>
    public async Task<GlmFit> FitAsync(Study study, bool withTests)
    {
        var design = await CheckedDesignAsync(study);
        var outcome = (await ScaledVariables.ScaleAsync(study.Sums, Formula, _outcome))[0];
        long strata = 0;
        if (Strata is not null && !IsOfTreatment)
        {
            strata = await Strata.CountAsync(study, design.Columns.Length, rows =>
                stratum => SiteStrata.IsInformative(_family, rows[outcome], stratum)
            );
            if (_family == RegressionFamily.Binomial && _trials is null)
            {
                SmallStrata.Check(study, Strata, strata);
            }
        }

        const int TotalsLength = 4;
        double[] totals = await Dominance.SumAsync(study, [TotalsLength], rows => [SiteTotals(study, rows, outcome)]);
        if (totals is not [var outcomeTotal, var exposureTotal, var offsetTotal, var saturatedLogLikelihood])
        {
            throw Dominance.RefusalOf(study);
        }

        if (_trials is not null && Strata is not null)
        {
            SmallStrata.Check(study, Strata, strata, trials: exposureTotal);
        }

        var linked = _variant == GlmVariant.LogBinomial ? RegressionFamily.Poisson : _family;
        double intercept = RowFit.EffectsOf(linked, outcomeTotal / exposureTotal) - (offsetTotal / exposureTotal);
        var shape = _variant == GlmVariant.NegativeBinomial ? await ShapeAsync(study, design, outcome, intercept) : null;
        NoncanonicalLink? link = shape is null ? null : new NoncanonicalLink.OfCount(shape.Theta);
        link = _variant == GlmVariant.LogBinomial ? new NoncanonicalLink.OfRisk() : link;
        var model = await FitWithLinkAsync();
        long? events = _family == RegressionFamily.Binomial && !IsWeighted && _trials is null ? (long)outcomeTotal : null;
        model = model with { Family = _variant.Name, Outcome = outcome, Events = events };
        double constant = -2 * (shape?.SaturatedLogLikelihood ?? saturatedLogLikelihood);
        double? pearson = _variant == GlmVariant.QuasiPoisson ? await PearsonAsync(model) : null;
        return new GlmFit(model, _variant, strata, constant)
        {
            Link = link,
            Shape = shape,
            Pearson = pearson,
        };

        async Task<FittedModel> FitWithLinkAsync()
        {
            var expectedSums = link is null ? null : SumsWith(study, outcome, link with { IsExpected = true });
            try
            {
                return await FitAsync(study, design, intercept, withTests, SumsWith(study, outcome, link), expectedSums);
            }
            catch (StudyRefusal refusal) when (link is NoncanonicalLink.OfRisk && refusal.IsOfConvergence)
            {
                throw new StudyRefusal(
                    "the log-binomial model has no fit in which every risk is below 1; for risk ratios, set family to poisson, and robust"
                );
            }
        }
    }

    /// <summary>A site's linear predictor, with its own intercepts. It is infinite in a stratum with only one outcome.</summary>
    public double[] LinearPredictor(StudyRows rows, FittedModel model)
    {
        var own = ModelRows(model.Study, rows, model.Outcome, model.Fit);
        if (Strata?.Profile(rows, own, model.Fit.Coefficients) is not { } profile)
        {
            return own.PredictorAt(model.Fit.Coefficients);
        }

        return [.. profile.Offsets!.Select(PredictorOrBound)];

        double PredictorOrBound(double predictor, int row)
        {
            if (profile.Weights![row] > 0)
            {
                return predictor;
            }

            return own.Outcome[row] > 0 ? double.PositiveInfinity : double.NegativeInfinity;
        }
    }

    public override async Task<FittedModel> FitAloneAsync(Study study)
    {
        var fitted = await FitAsync(study, withTests: false);
        var outcome = BinaryOutcome.Oriented(study, fitted.Model.Outcome, followsWords: false);
        return fitted.Model with { Outcome = outcome, Dispersion = fitted.Dispersion };
    }

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        var fitted = await FitAsync(study, withTests: HasLikelihoodTests);
        var outcome = BinaryOutcome.Oriented(study, fitted.Model.Outcome, followsWords: false);
        bool isLinear = _family == RegressionFamily.Gaussian;
        string likelihood = _variant == GlmVariant.QuasiPoisson ? "quasi-likelihood" : "maximum likelihood";
        string method = isLinear ? "least squares" : likelihood;
        string intercepts = Strata is null ? "without an intercept for each site" : $"with an intercept for each {Strata.Name}";
        bool hasEvent = outcome.HasLevels || _family == RegressionFamily.Binomial;
        var model = fitted.Model with
        {
            Event = _trials?.Counts[0].Name ?? (hasEvent ? BinaryOutcome.EventOf(outcome) : null),
            Ratio = IsOfRisks ? GlmVariant.RiskRatio : _variant.Ratio,
            Remarks = [.. fitted.Model.Remarks, .. SiteRemarks()],
            Methods = [$"{_variant.Title} was fitted by {method}, {intercepts}"],
        };
        if (model.Design.HasIntercept && !HasRandomSites && !study.IsFurtherImputation)
        {
            await ModelConfounding.WarnAsync(model, FittedRows);
        }

        if (Formula.Groups.Random is { } group)
        {
            return await RandomIntercept.AddAsync(model, _family, group, FittedRows, fitted.LikelihoodConstant);
        }

        model = model with { Dispersion = fitted.Dispersion, Freedom = fitted.HasDispersion ? fitted.ResidualFreedom : null };
        var tested = fitted with { Model = await WithHeterogeneityAsync(model) };
        return tested.ToFindings();

        GlmRows FittedRows(StudyRows rows) => ModelRows(study, rows, outcome, fitted.Model.Fit) with { Link = fitted.Link };
    }

    protected override Func<StudyRows, int[], bool> InformativeStrata(Study study) => IsInformative;

    private bool IsInformative(StudyRows rows, int[] stratum)
    {
        double[] values = rows[_outcome];
        if (AllowsProportions)
        {
            return SiteStrata.IsInformative(_family, values, stratum);
        }

        return _family == RegressionFamily.Poisson
            ? Array.Exists(stratum, row => values[row] != 0)
            : RowGroups.Varies(row => values[row], stratum);
    }

    protected override Task RequireHiddenRowsAsync(Study study, DesignMatrix design) =>
        Formula.Groups.Random is { } group ? RandomIntercept.RequireCommonSizesAsync(study, group) : Task.CompletedTask;

    /// <summary>The sets of rows that must be large enough for the outcome to count as varying.</summary>
    private Tabulation[] VaryingRows()
    {
        var all = Tabulation.Of();
        if (IsOfTreatment)
        {
            // With external controls, the treatment varies only between sites.
            var treated = all.Where(_outcome, "treated", y => y != 0);
            var untreated = all.Where(_outcome, "untreated", y => y != 1);
            return [treated, untreated];
        }

        return [all.Varying(_outcome)];
    }

    private string[] SiteRemarks()
    {
        if (Strata is not null)
        {
            return [$"Each {Strata.Name} has an intercept of its own, which stays at the site."];
        }

        if (Formula.Groups.Random is null)
        {
            return [SiteStrata.Unadjusted];
        }

        return HasRandomSites ? [] : ["Not adjusted for site: differences between sites count as those of groups."];
    }

    /// <summary>The case weights, times the trials of <c>cbind</c>.</summary>
    private double[] PriorWeights(Study study, StudyRows rows)
    {
        double[] caseWeights = CaseWeights(study, rows);
        return _trials?.WeightsOf(rows, caseWeights) ?? caseWeights;
    }

    /// <exception cref="NoAnswerException">A value does not fit the family.</exception>
    private double[] OutcomeValues(StudyRows rows, RowExpression outcome)
    {
        if (AllowsProportions && !Array.TrueForAll(rows[outcome], y => y is >= 0 and <= 1))
        {
            throw new NoAnswerException(
                $"'{outcome.Name}' has values outside 0 to 1; compare it with the value that is the event, or write counts as "
                    + "cbind(events, trials - events)"
            );
        }

        double[] y = _family == RegressionFamily.Binomial && !AllowsProportions ? BinaryOutcome.ValuesOf(rows, outcome) : rows[outcome];
        GlmRows.RequireValid(_family, outcome.Name, y);
        return y;
    }

    private GlmRows ModelRows(Study study, StudyRows rows, RowExpression outcome, NewtonFit fit)
    {
        var columns = Array.ConvertAll(fit.ValuesAt(rows), DesignColumn.Of);
        double[] y = rows[outcome];
        double[] weights = PriorWeights(study, rows);
        double[]? offsets = Formula.Offsets is [] ? null : SumOffsets(rows);
        return new GlmRows(_family, y, columns, weights, offsets) { Clusters = ClusterIds(rows), Persons = rows.Persons };
    }

    private ModelSums SumsWith(Study study, RowExpression outcome, NoncanonicalLink? link) =>
        (rows, fit, ofResiduals) => SiteSums(rows, ModelRows(study, rows, outcome, fit) with { Link = link }, fit, ofResiduals);

    /// <summary>A site's rows with their whole linear predictor as the offsets. Those that inform nothing have the weight 0.</summary>
    private GlmRows Predicted(Study study, StudyRows rows, RowExpression outcome, NewtonFit fit, NoncanonicalLink? link)
    {
        var own = ModelRows(study, rows, outcome, fit) with { Link = link };
        return Strata?.Profile(rows, own, fit.Coefficients) ?? own with { Offsets = own.PredictorAt(fit.Coefficients) };
    }

    private Task<NegativeBinomialShape> ShapeAsync(Study study, DesignMatrix design, RowExpression outcome, double intercept)
    {
        var fit = NewFit(design, [.. Enumerable.Range(0, design.Columns.Length)], intercept);
        return NegativeBinomialShape.EstimateAsync(study, RefitAsync);

        async Task<Func<StudyRows, GlmRows>> RefitAsync(NoncanonicalLink? link)
        {
            var sumsOf = SumsWith(study, outcome, link);
            fit.Restart();
            await NewtonRounds.IterateAsync(study, [fit], (rows, current) => sumsOf(rows, current, ofResiduals: false));
            return rows => Predicted(study, rows, outcome, fit, link);
        }
    }

    /// <summary>The sum of a Poisson model's squared Pearson residuals.</summary>
    private async Task<double> PearsonAsync(FittedModel model)
    {
        double[] sum = await model.Study.Sums.SumAsync(1, rows =>
        {
            var own = Predicted(model.Study, rows, model.Outcome, model.Fit, link: null);
            var means = own.Offsets!.Select(Math.Exp);
            var squares = means.Zip(own.Outcome, (mean, count) => Math.Pow(count - mean, 2) / mean);
            return [ColumnMath.Dot([.. squares], own.Weights)];
        });
        return sum[0];
    }

    private LikelihoodSums SiteSums(StudyRows rows, GlmRows modelled, NewtonFit fit, bool ofResiduals)
    {
        if (Strata is null)
        {
            return modelled.SumsAt(fit.Coefficients, rows.Cancellation, ofResiduals);
        }

        // The profile's offsets are the whole linear predictor, so its coefficients are 0.
        var profile = Strata.Profile(rows, modelled, fit.Coefficients);
        return profile.SumsAt(new double[fit.Columns.Length], rows.Cancellation, ofResiduals);
    }

    /// <summary>A site's weighted totals of outcome, exposure and offset, for the first intercept; its saturated log-likelihood.</summary>
    private (double[] Totals, RowWeights Exposures) SiteTotals(Study study, StudyRows rows, RowExpression outcome)
    {
        double[] weights = PriorWeights(study, rows);
        double[] y = OutcomeValues(rows, outcome);
        double[] offsets = SumOffsets(rows);

        // The offset of a count is the logarithm of its exposure. Other rows have an exposure of 1.
        bool isCount = _family == RegressionFamily.Poisson;
        double[] weightedExposures = weights;
        if (isCount)
        {
            weightedExposures = [.. weights.Select((weight, row) => weight * Math.Exp(offsets[row]))];
        }

        var exposures = RowWeights.Of(weightedExposures, rows.Persons);
        double outcomeTotal = ColumnMath.Dot(weights, y);
        double offsetTotal = isCount ? 0 : ColumnMath.Dot(weights, offsets);

        // Of a linear model, only the part that does not depend on the residual variance.
        double[] trials = _trials is null ? weights : rows[_trials.Total];
        double saturatedLogLikelihood = 0;
        for (int row = 0; row < y.Length; row++)
        {
            saturatedLogLikelihood += _family switch
            {
                RegressionFamily.Gaussian => Math.Log(weights[row]) / 2,
                RegressionFamily.Binomial => weights[row] / trials[row] * RowFit.SaturatedLogLikelihood(y[row], trials[row]),
                _ => weights[row] * RowFit.SaturatedLogLikelihood(_family, y[row]),
            };
        }

        return ([outcomeTotal, exposures.Total, offsetTotal, saturatedLogLikelihood], exposures);
    }
}
