using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Fitted propensity weights, and the rounds that fit and check them.</summary>
/// <param name="Propensity">The model as it was fitted, with any strata that it took from the outcome model.</param>
/// <param name="Weight">Each row's truncated weight, which only its site can compute.</param>
internal sealed record PropensityFit(Propensity Propensity, RowExpression Weight)
{
    /// <summary>The sentences on the weights, with which a result's notes begin.</summary>
    public string[] Notes { get; private init; } = [];

    /// <summary>The formula as it was fitted.</summary>
    public string Formula => $"{Model.Question.Formula}{(Model.AddedStrata is null ? "" : " + strata(site)")}";

    /// <summary>Equal for weights that are made alike, however they are written.</summary>
    public string Key
    {
        get
        {
            // Only the effect in the treated depends on which arm is called treated.
            string treatment = Propensity.IsOfTreated ? Model.Outcome.Key : string.Join(' ', Model.Outcome.Fields);
            string terms = Model.Formula.KeyOfTerms(first: 0);
            return string.Join('\n', Propensity.Estimand, treatment, Propensity.MaxWeight, Model.Strata?.Name, terms);
        }
    }

    private GlmAnalysis Model => Propensity.Model;

    public static async Task<PropensityFit> RunAsync(Study study, Propensity stated)
    {
        var stratified = stated.StratifiedLike(study.Analysis.Strata);
        long sitesWithBothArms = await CountSitesWithBothArmsAsync(study, stratified);
        return await FitAsync(study, stratified, sitesWithBothArms);
    }

    /// <summary>
    /// Whether the controls that have each variable are none, or count as m persons by Kish's effective sample size. Odds have no lower
    /// bound, so controls of almost no weight could pass a minimum count for a few others. Only the verdicts are stored.
    /// </summary>
    public async Task<bool[]> HaveEnoughControlsAsync(Study study, params RowExpression[] variables)
    {
        if (!Propensity.IsOfTreated || variables is [])
        {
            return Array.ConvertAll(variables, _ => true);
        }

        var round = new StudyRound.Reals(3 * variables.Length, rows => [.. variables.SelectMany(variable => SumsOf(rows, variable))])
        {
            Redact = sums => [.. sums.Chunk(3).Select(Verdict)],
        };
        double[] verdicts = await study.Sums.AskAsync(round);
        return [.. variables.Select((_, i) => verdicts.ElementAtOrDefault(i) == 1)];

        double Verdict(double[] sums) => IsEnough(sums[0], sums[1], sums[2]) ? 1 : 0;

        bool IsEnough(double controls, double total, double squares) =>
            controls == 0 || (squares > 0 && total * total / squares >= study.MinRows);

        double[] SumsOf(StudyRows rows, RowExpression variable)
        {
            double[] weights = WeightsOfControls(rows, variable);
            double[] ofPersons = rows.Persons?.TotalsOf(weights) ?? weights;
            int controls = weights.Count(weight => weight > 0);
            return [controls, weights.Sum(), ofPersons.Sum(weight => weight * weight)];
        }
    }

    private static async Task<long> CountSitesWithBothArmsAsync(Study study, Propensity propensity)
    {
        var round = new StudyRound.Counts(1, IsExact: true, rows => [propensity.StrataWithBothArms(rows).Any() ? 1 : 0]);
        long sites = (long)(await study.Sums.AskAsync(round))[0];
        if (propensity.Model.Strata is not { } strata)
        {
            return sites;
        }

        if (sites == 0)
        {
            throw strata.RefusalOfConstant(propensity.Model.Outcome.Name);
        }

        await study.InformingSites.RequireConsentAsync(sites);
        return sites;
    }

    /// <summary>Fits the model, and checks its weights.</summary>
    private static async Task<PropensityFit> FitAsync(Study study, Propensity propensity, long sitesWithBothArms)
    {
        var logistic = propensity.Model;
        double bound = propensity.MaxWeight;
        var model = (await logistic.FitAsync(study, withTests: false)).Model;
        var logOdds = study.SiteVariables.Define("log odds of treatment", rows => logistic.LinearPredictor(rows, model));
        var unbounded = study.SiteVariables.Define("unbounded weight", rows =>
            [.. rows[logOdds].Zip(rows[model.Outcome], propensity.WeightOf)]
        );
        var weight = study.SiteVariables.Define("propensity weight", rows => Array.ConvertAll(rows[unbounded], w => Math.Min(w, bound)));
        var fit = new PropensityFit(propensity, weight);
        if (await fit.HaveEnoughControlsAsync(study, logistic.Outcome) is [false])
        {
            throw new StudyRefusal(
                $"so few controls resemble the treated that their effective sample size is below {study.MinRows}; lower max-weight, "
                    + "or restrict both groups to where they overlap with a filter"
            );
        }

        double[] sums = await study.Sums.SumAsync(3, rows =>
        {
            double[] varying = propensity.IsOfTreated ? fit.WeightsOfControls(rows, logistic.Outcome) : rows[weight];
            return [rows[unbounded].Count(w => w > bound), varying.Sum(), varying.Sum(w => w * w)];
        });
        double truncated = sums[0];
        double effectiveSize = sums[1] * sums[1] / sums[2];
        if (truncated > 0)
        {
            study.Diagnostics.Add(
                StudyCodes.PropensityWeightsTruncated.Of(
                    $"{truncated:N0} propensity weights are truncated at {bound}. "
                        + "The groups overlap poorly; check their balance in Table 1."
                )
            );
        }

        if (sitesWithBothArms >= (logistic.Strata is null ? study.MinSites : 2))
        {
            await SiteBalance.WarnAsync(model, logOdds, logistic.Strata);
        }

        return fit with
        {
            Notes = fit.NotesOn(effectiveSize, sitesWithBothArms, study.State.Parties.Length),
        };
    }

    private string[] NotesOn(double effectiveSize, long sitesWithBothArms, int asked)
    {
        string weighting = Propensity.IsOfTreated
            ? $"Controls are weighted by their odds of treatment, from {Formula}; their"
            : $"Weighted by the inverse probability of treatment, from {Formula}; the";
        string method =
            $"Estimand: the {Propensity.Estimand}, where treatment means {Propensity.Treated}. {weighting} effective sample size is "
            + $"{effectiveSize:N0}. Any weighted errors are robust, and take the weights as known.";
        string others = Model.Strata is null ? "Differences between sites can pass for an effect" : "The others drop out of the comparison";
        return sitesWithBothArms < asked ? [method, $"Both arms occur at {sitesWithBothArms} of the {asked} sites. {others}."] : [method];
    }

    /// <summary>Each row's weight; 0 if it is treated or lacks the variable.</summary>
    private double[] WeightsOfControls(StudyRows rows, RowExpression variable)
    {
        double[] weights = rows[Weight];
        double[] treated = rows[Model.Outcome];
        double[] values = rows[variable];
        double[] ofControls = new double[weights.Length];
        for (int row = 0; row < weights.Length; row++)
        {
            if (treated[row] == 0 && !double.IsNaN(values[row]))
            {
                ofControls[row] = weights[row];
            }
        }

        return ofControls;
    }
}
