using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The outcome's factors in a <see cref="ChainDesign"/>. They contain the analysis model, and also have an intercept for each site, one for
/// each cluster, overdispersion of counts, and a hazard of censoring, because an analysis may rightly leave those out.
/// </summary>
/// <param name="Models">The factors. The analysis model's is the last.</param>
/// <param name="Responses">The variables that are part of the outcome although the formula has them as offsets.</param>
internal sealed record OutcomeModels(ChainModel[] Models, RowExpression[] Responses)
{
    /// <param name="filled">The question, on rows without gaps.</param>
    /// <param name="design">The analysis model's columns.</param>
    /// <param name="features">Those without the intercept, and the auxiliary ones.</param>
    /// <param name="hasUnits">Whether some persons or clusters have several rows.</param>
    public static async Task<OutcomeModels> OfAsync(Study filled, DesignMatrix design, ChainFeature[] features, bool hasUnits)
    {
        if (filled.Analysis is CoxAnalysis cox)
        {
            return new OutcomeModels(await HazardsAsync(filled, cox, design, features), Responses: []);
        }

        var glm = (GlmAnalysis)filled.Analysis;
        var ofStrata = glm.Strata?.Keys.Any() == true ? GroupEffects.Fixed : GroupEffects.None;
        var totals = await OutcomeTotals.OfAsync(filled, glm);
        var model = new ChainModel(glm.Outcome.Name, features, (own, rows) =>
            new LogisticModel(own, rows, glm.ResponseAt(filled, rows.Filled))
        )
        {
            Groups = hasUnits ? GroupEffects.Random : ofStrata,
        };
        if (glm.Variant == GlmVariant.Gaussian)
        {
            var normal = model with
            {
                AtSite = (own, rows) => new NumberModel(own, rows, rows.Filled[own.Response!.Values]),
                Scale = NumberScale.OfNormal(totals.Mean, totals.Deviation),
                Response = new ChainFeature(glm.Formula.Offsets.Aggregate(glm.Outcome, Less), IsAveraged: false)
                {
                    Mean = totals.Mean,
                    Deviation = totals.Deviation,
                },
            };
            return new OutcomeModels([normal], Responses: []);
        }

        if (glm.Variant == GlmVariant.Binomial)
        {
            return new OutcomeModels([model with { FirstIntercept = totals.LogOdds }], Responses: []);
        }

        model = model with { FirstIntercept = totals.LogRate };
        bool isOfRisks = glm.Variant == GlmVariant.LogBinomial || (totals.IsBinary && glm.Formula.Offsets is []);
        if (isOfRisks)
        {
            var risk = model with { AtSite = (own, rows) => new RiskModel(own, rows, glm.ResponseAt(filled, rows.Filled)) };
            return new OutcomeModels([risk], Responses: []);
        }

        // An event that nobody has twice ends the follow-up, so the time at risk is part of the outcome.
        var count = model with
        {
            AtSite = (own, rows) => new CountModel(own, rows, glm.ResponseAt(filled, rows.Filled)),
            HasDispersion = !totals.IsBinary,
        };
        return new OutcomeModels([count], totals.IsBinary ? [.. glm.Formula.Offsets] : []);
    }

    private static RowExpression Less(RowExpression outcome, RowExpression offset) =>
        ExpressionOperators.Map(Tables.FieldType.Number, outcome, offset, (y, known) => y - known) with
        {
            Name = outcome.Name,
            Key = $"{outcome.Key} less {offset.Key}",
            Fields = outcome.Fields.Union(offset.Fields),
        };

    /// <summary>
    /// Censoring that depends on a covariate, such as death from another cause, tells about that covariate too. A model of only a few
    /// censored persons would show their covariates.
    /// </summary>
    private static async Task<ChainModel[]> HazardsAsync(Study filled, CoxAnalysis cox, DesignMatrix design, ChainFeature[] features)
    {
        var outcome = cox.Survival.Oriented(filled);
        var isCensored = ExpressionOperators.Map(Tables.FieldType.YesNo, outcome.Event, happened => 1 - happened) with
        {
            Key = $"not {outcome.Event.Key}",
            Fields = outcome.Event.Fields,
        };
        ChainFeature[] constant = Array.FindAll(features, feature => design.PeriodOf(feature.Values) is null or 0);
        var censoring = new ChainModel("censoring", constant, (own, rows) =>
            new HazardModel(own, rows, cox, [outcome with { Event = isCensored }], periodOf: _ => null)
        );
        var events = new ChainModel(outcome.Event.Name, features, (own, rows) =>
            new HazardModel(own, rows, cox, cox.Periods?.OutcomesOf(outcome) ?? [outcome], design.PeriodOf)
        );
        var censored = Tabulation.Of().Where(outcome.Event, "censored", happened => happened == 0);
        return await filled.Cells.HaveEnoughAsync(censored) is [true] ? [censoring, events] : [events];
    }

    /// <summary>The pooled sums from which a model of the outcome begins.</summary>
    private sealed record OutcomeTotals(double Trials, double Events, double Offsets, double Exposure, double Squares, bool IsBinary)
    {
        public double Mean => (Events - Offsets) / Trials;

        public double Deviation => Math.Sqrt((Squares / Trials) - (Mean * Mean));

        public double LogOdds => Math.Log(Events / (Trials - Events)) - (Offsets / Trials);

        public double LogRate => Math.Log(Events / Exposure);

        public static async Task<OutcomeTotals> OfAsync(Study filled, GlmAnalysis glm)
        {
            var round = new StudyRound.Reals(6, rows => SumsOf(glm.ResponseAt(filled, rows), glm.Variant))
            {
                Redact = sums => [.. sums[..^1], Math.Sign(sums[^1])],
            };
            double[] sums = await filled.Sums.AskAsync(round);
            if (sums is not [var trials, var events, var offsets, var exposure, var squares, var repeats])
            {
                throw StudyState.Invalid();
            }

            return new OutcomeTotals(trials, events, offsets, exposure, squares, IsBinary: repeats == 0);
        }

        private static double[] SumsOf(GlmResponse response, GlmVariant variant)
        {
            var (outcome, trials, offsets) = response;
            bool isNormal = variant == GlmVariant.Gaussian;
            double[] rest = isNormal ? response.LessOffsets() : [];
            double exposure = isNormal ? 0 : ColumnMath.Dot(trials, Array.ConvertAll(offsets, Math.Exp));
            double events = ColumnMath.Dot(trials, outcome);
            int repeats = outcome.Count(count => count is not (0 or 1));
            return [ColumnMath.Sum(trials), events, ColumnMath.Dot(trials, offsets), exposure, ColumnMath.Dot(rest, rest), repeats];
        }
    }
}

/// <summary>A site's outcomes in a generalised linear model, with each row's number of trials and its offset.</summary>
internal sealed record GlmResponse(double[] Outcome, double[] Trials, double[] Offsets)
{
    public double[] LessOffsets() => [.. Outcome.Zip(Offsets, (outcome, offset) => outcome - offset)];
}
