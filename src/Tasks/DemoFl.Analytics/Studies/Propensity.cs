using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Inverse probability of treatment weights, for the average treatment effect (Hernán and Robins, Causal Inference: What If, chapter 12),
/// or weights by the odds, for the effect in the treated. A logistic model is fitted first. Each site then computes its rows' weights, and
/// keeps them. This type is the model as the question states it, and <see cref="PropensityFit"/> has its rounds.
/// </summary>
internal sealed class Propensity
{
    /// <summary>The default value of the key <c>estimand</c>: the average treatment effect.</summary>
    public const string Ate = "ate";

    /// <summary>The average treatment effect in the treated.</summary>
    public const string Att = "att";

    private const double DefaultBound = 100;

    private Propensity(GlmAnalysis model, double maxWeight)
    {
        Model = model;
        MaxWeight = maxWeight;
    }

    /// <summary>The bound at which weights are truncated; at least 2.</summary>
    public double MaxWeight { get; }

    public GlmAnalysis Model { get; }

    /// <summary>Whether the controls are weighted to resemble the treated, who keep a weight of 1.</summary>
    public bool IsOfTreated { get; private init; }

    /// <summary>The estimand as a noun phrase without an article.</summary>
    public string Estimand => IsOfTreated ? "average treatment effect in the treated (ATT)" : "average treatment effect (ATE)";

    /// <summary>The condition that the treated rows meet.</summary>
    public string Treated =>
        Model.Outcome is { Column: null, IsIndicator: true } ? Model.Outcome.Name : BinaryOutcome.EventOf(Model.Outcome);

    /// <summary>Whether the formula itself has <c>strata(site)</c>.</summary>
    public bool NamesSites => Model.Formula.Groups.Strata is not null;

    /// <summary>Null if the question has no such weights.</summary>
    /// <exception cref="ExpressionException">The model or its bound is invalid.</exception>
    public static Propensity? Of(StudyQuestion question, ExpressionScope scope)
    {
        if (question.Propensity is not { } formula)
        {
            if (question.Estimand is { } estimand)
            {
                throw new ExpressionException(estimand, "estimand chooses between propensity weights; set propensity");
            }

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

        if (question.Estimand is not (null or Att))
        {
            throw new ExpressionException(question.Estimand, $"the estimand must be {Ate} or {Att}");
        }

        // A schema's order of categories does not say which of them is the treatment.
        if (question.Estimand is Att && model.Outcome is { Type: FieldType.Category, Levels: [var first, var second], Name: var name })
        {
            throw new ExpressionException(
                formula,
                $"estimand att must know who is treated; write the treatment as {name} == \"{first}\" or {name} == \"{second}\""
            );
        }

        return new Propensity(model, bound) { IsOfTreated = question.Estimand is Att };
    }

    /// <summary>The model with an intercept for each site if the outcome model has strata, unless it names some itself.</summary>
    public Propensity StratifiedLike(SiteStrata? ofOutcome)
    {
        if (ofOutcome is null || NamesSites)
        {
            return this;
        }

        var model = new GlmAnalysis(Model.Question) { IsOfTreatment = true, AddedStrata = ofOutcome with { Factors = [] } };
        return new Propensity(model, MaxWeight) { IsOfTreated = IsOfTreated };
    }

    /// <summary>A site's rows as one group, or one for each of its centres, unless they have only one arm.</summary>
    public IEnumerable<int[]> StrataWithBothArms(StudyRows rows) =>
        (Model.Strata ?? SiteStrata.Sites)
            .Of(rows)
            .Rows.Where(stratum =>
                SiteStrata.IsInformative(RegressionFamily.Binomial, BinaryOutcome.ValuesOf(rows, Model.Outcome), stratum)
            );

    /// <summary>
    /// A site's rows in the same groups, unless they have no treated row. Under an intercept for each group, such controls would have
    /// weights of 0, and would only pad the counts.
    /// </summary>
    /// <param name="rows">A site's rows.</param>
    /// <param name="ofOutcome">The strata of the outcome model.</param>
    public IEnumerable<int[]> StrataWithTreated(StudyRows rows, SiteStrata ofOutcome)
    {
        double[] arms = BinaryOutcome.ValuesOf(rows, Model.Outcome);
        var strata = Model.Formula.Groups.Strata ?? ofOutcome with { Factors = [] };
        return strata.Of(rows).Rows.Where(stratum => Array.Exists(stratum, row => arms[row] == 1));
    }

    /// <summary>A row's weight before truncation, from its log odds of treatment and its arm, which is 1 for the treated.</summary>
    public double WeightOf(double logOdds, double arm)
    {
        double againstOwnArm = Math.Exp(Math.Clamp(arm == 1 ? -logOdds : logOdds, -700, 700));
        if (IsOfTreated)
        {
            return arm == 1 ? 1 : againstOwnArm;
        }

        return 1 + againstOwnArm;
    }
}
