using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Inverse probability of treatment weights, for the average treatment effect (Hernán and Robins, Causal Inference: What If, chapter 12).
/// A logistic model is fitted first. Each site then computes its rows' weights, and keeps them.
/// </summary>
internal sealed class Propensity
{
    private const double DefaultBound = 100;

    private readonly double _bound;

    private Propensity(GlmAnalysis model, double bound) => (Model, _bound) = (model, bound);

    public GlmAnalysis Model { get; }

    /// <summary>Whether the formula itself has <c>strata(site)</c>.</summary>
    public bool NamesSites => Model.Formula.Groups.Strata is not null;

    /// <summary>The formula as it is fitted.</summary>
    public string Text => $"{Model.Question.Formula}{(NamesSites || Model.Strata is null ? "" : " + strata(site)")}";

    /// <summary>Each row's weight; null before the fit.</summary>
    public RowExpression? Weight { get; private set; }

    /// <summary>Null if the question has no such weights.</summary>
    /// <exception cref="ExpressionException">The model or its bound is invalid.</exception>
    public static Propensity? Of(StudyQuestion question, ExpressionScope scope)
    {
        if (question.Propensity is not { } formula)
        {
            return question.MaxWeight is { } unused
                ? throw new ExpressionException(unused, "max-weight bounds propensity weights; set propensity")
                : null;
        }

        var plain = new StudyQuestion(GlmAnalysis.Name, question.Schema, IsStrict: false, question.MinRows) { Derive = question.Derive };
        var model = new GlmAnalysis(plain with { Formula = formula, Family = "binomial" }) { IsOfTreatment = true };
        double bound = question.MaxWeight is { } text ? scope.Constant(ExpressionParser.Parse(text)) : DefaultBound;
        if (question.IsStrict)
        {
            throw new ExpressionException(
                formula,
                "propensity weights can single out a row; ask in a plan that the owners approve, or at level audited"
            );
        }

        if (question.Weights is not null)
        {
            throw new ExpressionException(formula, "weights and propensity are both set; leave one out");
        }

        if (model.Formula is not { Offsets: [], Groups: { Random: null, Cluster: null, Strata: null or { Factors: [] } } })
        {
            throw new ExpressionException(formula, "a propensity model takes no offset or groups, and no strata but strata(site)");
        }

        if (bound < 2)
        {
            throw new ExpressionException(formula, "max-weight must be at least 2");
        }

        return new Propensity(model, bound);
    }

    /// <summary>A site's rows as one group, or one for each of its centres, unless they have only one arm.</summary>
    public IEnumerable<int[]> StrataWithBothArms(StudyRows rows) =>
        (Model.Strata ?? SiteStrata.Sites)
            .Of(rows)
            .Rows.Where(stratum =>
                SiteStrata.IsInformative(RegressionFamily.Binomial, BinaryOutcome.ValuesOf(rows, Model.Outcome), stratum)
            );

    /// <summary>Fits the weights, and returns notes on them.</summary>
    public async Task<string[]> FitAsync(Study study)
    {
        long? mixedSites = await AdaptToSitesAsync(study);
        var (model, treated) = await Model.FitAsync(study, withTests: false);
        var logOdds = study.Define("log odds of treatment", rows => Model.PredictorOf(rows, model));
        var unbounded = study.Define("inverse probability", rows =>
            [.. rows[logOdds].Zip(rows[treated], (odds, arm) => 1 + Math.Exp(Math.Min(arm == 1 ? -odds : odds, 700)))]
        );
        var weight = study.Define("propensity weight", rows => Array.ConvertAll(rows[unbounded], w => Math.Min(w, _bound)));
        double[] sums = await study.SumAsync(3, rows =>
            [rows[unbounded].Count(w => w > _bound), rows[weight].Sum(), rows[weight].Sum(w => w * w)]
        );
        if (sums[0] > 0)
        {
            study.Diagnostics.Add(
                StudyCodes.PropensityWeightsTruncated.Of(
                    $"{sums[0]:N0} propensity weights are truncated at {_bound}. The groups overlap poorly; check their balance in Table 1."
                )
            );
        }

        if (mixedSites >= (Model.Strata is null ? study.MinSites : 2))
        {
            await SiteBalance.WarnAsync(model, logOdds, Model.Strata);
        }

        Weight = weight;
        string method =
            $"Weighted by the inverse probability of treatment, from {Text}; the effective sample size is "
            + $"{sums[1] * sums[1] / sums[2]:N0}. Any weighted errors are robust, and take the weights as known.";
        string others = Model.Strata is null ? "Differences between sites can pass for an effect" : "The others drop out of the comparison";
        int asked = study.State.Parties.Length;
        return mixedSites < asked ? [method, $"Both arms occur at {mixedSites} of the {asked} sites. {others}."] : [method];
    }

    /// <summary>Adds the site where the outcome model compares within sites, and counts those with both arms if all nodes can.</summary>
    private async Task<long?> AdaptToSitesAsync(Study study)
    {
        if (!study.ChecksSites)
        {
            if (study.Analysis.Strata is not null)
            {
                study.Diagnostics.Add(
                    StudyCodes.PropensityPooled.Of(
                        "A node or the stored run is of an earlier release, so the weights balance the pooled rows, while the model "
                            + "compares within sites. If sites prescribe differently, that can create an effect. Upgrade, and ask again."
                    )
                );
            }

            return null;
        }

        Model.AddedStrata = study.Analysis.Strata is { } strata ? strata with { Factors = [] } : null;
        var round = new StudyRound.Counts(1, IsExact: true, rows => [StrataWithBothArms(rows).Any() ? 1 : 0]);
        long sites = (long)(await study.AskAsync(round))[0];
        if (Model.Strata is null)
        {
            return sites;
        }

        if (sites == 0)
        {
            throw Model.Strata.RefusalOfConstant(Model.Outcome.Name);
        }

        await study.InformingSites.RequireConsentAsync(sites);
        return sites;
    }
}
