using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about statistics, studies and their disclosure control.</summary>
internal static class StudyCodes
{
    public static readonly DiagnosticCode QuestionWillFail = new(
        "question-will-fail",
        Analyst,
        "The schema alone shows that a question of the plan will fail on any data.",
        "Correct the question before the owners review the plan."
    );

    public static readonly DiagnosticCode QuestionFailed = new(
        "question-failed",
        Analyst,
        "A question of the plan has no answer. The other questions' answers stand.",
        "Remove the cause that the text gives, and ask again."
    );

    public static readonly DiagnosticCode SitesWithoutRows = new(
        "sites-without-rows",
        Analyst,
        "At some sites, every row fails the filter or lacks a value that the question needs.",
        "Widen the filter, leave out the column that a site lacks, or report the smaller number of sites."
    );

    public static readonly DiagnosticCode SiteFiguresMissing = new(
        "site-figures-missing",
        Analyst,
        "The job sets `by-site`, and the result has no figures of single sites. The pooled result is complete.",
        "Remove the cause that the text gives, such as an owner's missing consent, and ask again."
    );

    public static readonly DiagnosticCode SiteFiguresWithheld = new(
        "site-figures-withheld",
        Analyst,
        "Some figures fail a disclosure rule on one site's rows, so they are withheld for all sites.",
        "Use broader categories, a wider filter or fewer terms. In Table 1, leave `by` out."
    );

    public static readonly DiagnosticCode OwnFiguresWithheld = new(
        "own-figures-withheld",
        Owner,
        "Some of your site's own figures fail a disclosure rule, and stay at your site. The analyst is not told which site withheld them.",
        "Decide whether to tell the analyst the cause."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode FewSitesInform = new(
        "few-sites-inform",
        Analyst,
        "Fewer than `k-min` sites have the events and variation that a comparison within sites needs, so it is their own result.",
        "Report the smaller number of sites, merge categories, or add sites."
    );

    public static readonly DiagnosticCode SitesWithoutValues = new(
        "sites-without-values",
        Analyst,
        "Some sites have no values in a column, so its figures describe only the others. At level `strict`, exact figures need `k-min` "
            + "sites with values.",
        "Ask the owners to check their mappings, or report the smaller number of sites."
    );

    public static readonly DiagnosticCode PersonsRepeat = new(
        "persons-repeat",
        Analyst,
        "Some persons have several rows. Table 1 and a validation then have no tests and intervals, unless the job sets "
            + "`independent-rows`. It is a warning in a stored result that has them without that key.",
        "Filter to one row for each person, or use a model with `cluster()` or a random intercept."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ValuesUndefined = new(
        "values-undefined",
        Analyst,
        "An expression is undefined in rows without a missing cell, as for log(0), a division by 0 or a value outside a `cut`. Those rows "
            + "count as missing.",
        "Change the expression so that it covers them, or filter them out."
    );

    public static readonly DiagnosticCode GroupMostlyMissing = new(
        "group-mostly-missing",
        Analyst,
        "In a stored result, missing values have removed all or nearly all rows of one outcome, of one group, or that are censored. A new "
            + "job is refused if that changes its result.",
        "Leave out the column that those rows lack. If its blank stands for a known value, supply that with `ifelse(missing(x), ...)`. "
            + "To study only the other rows, filter with `not missing(x)`."
    );

    public static readonly DiagnosticCode EventOftenMissing = new(
        "event-often-missing",
        Analyst,
        "A stored result leaves out many rows because their event is missing, and a blank may mean that there was none, as a blank cause "
            + "of death does. A new job is refused.",
        "If it does, write the event with `%in%`, which is false for a blank. If not, filter those rows out with `not missing(x)`."
    );

    public static readonly DiagnosticCode PlanFilterReplaced = new(
        "plan-filter-replaced",
        Analyst,
        "A question's own `where` replaces the plan's, so the question can cover rows that the plan's filter leaves out.",
        "For a subgroup of the plan's rows, repeat the plan's condition in the question, and join both with `and`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode CompleteCasesOnly = new(
        "complete-cases-only",
        Analyst,
        "At level `strict`, Table 1 leaves a row out of every line if it lacks a value in any column.",
        "Ask in a plan or at level `audited`, or give incomplete columns a table of their own."
    );

    public static readonly DiagnosticCode RowsDroppedAtRandom = new(
        "rows-dropped-at-random",
        Analyst,
        "Sites dropped rows at random to prevent differencing, because another answer covered nearly the same rows.",
        "Ask at level `audited`, or fix a cohort before the first question."
    );

    public static readonly DiagnosticCode CorrelationsWithheld = new(
        "correlations-withheld",
        Analyst,
        "Correlations are withheld, because an earlier answer covered nearly the same rows, or a site has no complete row.",
        "Ask at level `audited`."
    );

    public static readonly DiagnosticCode QuantilesNoisy = new(
        "quantiles-noisy",
        Analyst,
        "Histograms and quantiles come from noisy counts, because an earlier exact answer may have had other bin edges or values.",
        "Ask at level `audited` for exact ones."
    );

    public static readonly DiagnosticCode QuartilesCoarse = new(
        "quartiles-coarse",
        Analyst,
        "Table 1 shows a quartile as a range, because the counts have noise, or the search for it ran out of rounds.",
        "Ask in a plan or at level `audited`. Otherwise report the range."
    );

    public static readonly DiagnosticCode CohortFlowWithheld = new(
        "cohort-flow-withheld",
        Analyst,
        "A question with a filter has no cohort flow, because the request that an owner approved for its plan did not mention one.",
        "Change the plan's `purpose`, so that the owners are asked again."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ColumnSuppressed = new(
        "column-suppressed",
        Analyst,
        "Table 1 suppresses a column, because too few rows of some group have a value or differ from the rest, or only one site has it.",
        "Use fewer groups or a wider filter, or leave the column out."
    );

    public static readonly DiagnosticCode CategoriesMerged = new(
        "categories-merged",
        Analyst,
        "A category is merged, because one of its cells is below the minimum count, by default ten rows. An ordinal category joins its "
            + "neighbour.",
        "Use fewer groups, or combine the categories yourself."
    );

    public static readonly DiagnosticCode NotationReadOtherwise = new(
        "notation-read-otherwise",
        Analyst,
        "A stored job or model reads a part of a formula or expression otherwise than R does.",
        "Use the spelling that the text gives, and start a new job. The stored job or model keeps its reading."
    );

    public static readonly DiagnosticCode DifferenceInfinite = new(
        "difference-infinite",
        Analyst,
        "A standardised difference is infinite, because two groups have no category in common.",
        "Check whether the column defines the groups, and leave it out if so."
    );

    public static readonly DiagnosticCode HistogramBinSmall = new(
        "histogram-bin-small",
        Analyst,
        "A local run's histogram without disclosure control has a bin with fewer than ten rows.",
        "Before you publish it, use fewer bins, level `audited` or an epsilon."
    );

    public static readonly DiagnosticCode HistogramBinCrowded = new(
        "histogram-bin-crowded",
        Analyst,
        "One bin of a histogram has over 90 % of the values.",
        "Set `range` to where most values lie."
    );

    public static readonly DiagnosticCode ColumnOnlyCounted = new(
        "column-only-counted",
        Analyst,
        "Under an epsilon, the values of a column without public bounds are only counted.",
        "Give a numeric column a `minimum` and a `maximum` in the schema."
    );

    public static readonly DiagnosticCode MeanTooNoisy = new(
        "mean-too-noisy",
        Analyst,
        "A column's noisy count of values is too small for a mean.",
        "Raise `epsilon`, or remove columns from the schema."
    );

    public static readonly DiagnosticCode EventAssumed = new(
        "event-assumed",
        Analyst,
        "A regression's event is the second category of the schema's target, whose question about that is still open. The result is that "
            + "of the event which it names. Any other job whose event is unclear is refused.",
        "Answer the schema's question, or name the event, as in `status == \"dead\"`."
    );

    public static readonly DiagnosticCode WeightsNotRounded = new(
        "weights-not-rounded",
        Analyst,
        "The log-likelihood of a weighted logistic model uses the weights as they are, whereas R's `glm` rounds them to integers.",
        "Compare its log-likelihood and AIC only with those of other DemoFl results, unless the weights are integers."
    );

    public static readonly DiagnosticCode EventNamedCensoring = new(
        "event-named-censoring",
        Analyst,
        "A stored result's event column is named like a censoring flag, such as `CNSR`, whose 1 usually means that there was no event. "
            + "A new job is refused.",
        "Name the event, as in `Surv(AVAL, CNSR == 0)`."
    );

    public static readonly DiagnosticCode Overdispersion = new(
        "overdispersion",
        Analyst,
        "A Poisson model's deviance is over twice its degrees of freedom, so its standard errors and p-values are too small.",
        "Fit a formula with `robust`."
    );

    public static readonly DiagnosticCode StrataSmall = new(
        "strata-small",
        Analyst,
        "A logistic model has fewer than 25 rows per stratum on average, which exaggerates odds ratios. Below ten it is refused, unless "
            + "it has weights.",
        "Use fewer strata. For matched sets with one case each, the task `cox` gives the conditional estimate."
    );

    public static readonly DiagnosticCode TooFewClusters = new(
        "too-few-clusters",
        Analyst,
        "A model has fewer than 30 clusters or groups, so intervals can be too narrow and p-values too small.",
        "Interpret them with caution, above all for terms that are constant within a group."
    );

    public static readonly DiagnosticCode GroupsSpanSites = new(
        "groups-span-sites",
        Analyst,
        "In a stored result, a group may span sites. It then counts once at each, so standard errors can be much too small. "
            + "A new job is refused.",
        "If every group lies within one site, write `site:COLUMN` for the group."
    );

    public static readonly DiagnosticCode GroupVarianceZero = new(
        "group-variance-zero",
        Analyst,
        "A random intercept's variance is estimated as 0: the groups differ no more than chance explains.",
        "Check the grouping column, or leave the random intercept out."
    );

    public static readonly DiagnosticCode ConfoundedBySite = new(
        "confounded-by-site",
        Analyst,
        "The sites differ both in an exposure and in the outcome, so a pooled estimate also compares sites.",
        "Add `strata(site)` to a regression, or to the propensity model of curves."
    );

    public static readonly DiagnosticCode UnbalancedWithinSites = new(
        "unbalanced-within-sites",
        Analyst,
        "Propensity weights leave the arms unlike within sites, even if the pooled rows are balanced.",
        "Add `strata(site)` to the propensity model. If it has that, adjust for the named columns in the outcome model."
    );

    public static readonly DiagnosticCode PropensityWeightsTruncated = new(
        "propensity-weights-truncated",
        Analyst,
        "Some propensity weights are truncated, because the treatment groups overlap poorly.",
        "Check the groups' balance in a weighted Table 1."
    );

    public static readonly DiagnosticCode FollowUpDiffers = new(
        "follow-up-differs",
        Analyst,
        "The sites differ both in their follow-up and in their risks, which biases the later parts of pooled curves.",
        "Set `times` to those that all sites reach."
    );

    public static readonly DiagnosticCode FollowUpEmpty = new(
        "follow-up-empty",
        Analyst,
        "Rows whose entry time equals their exit time are never at risk. They are left out, and count as missing.",
        "Correct the times, or filter those rows out."
    );

    public static readonly DiagnosticCode SurvivalCurveEmpty = new(
        "survival-curve-empty",
        Analyst,
        "A curve is empty. At level `strict` and in pooled curves, no time has enough events both before and after it. Otherwise too few "
            + "rows are at risk at the grid's first time.",
        "Ask in a plan or at level `audited`, or set `exact-curves` in a project. There, use fewer groups or a shorter `step`."
    );

    public static readonly DiagnosticCode RmeanUnavailable = new(
        "rmean-unavailable",
        Analyst,
        "A curve ends before the horizon of its restricted mean, or is pooled and has no step there.",
        "Set `rmean` to a time in the table `survival` that every curve has."
    );

    public static readonly DiagnosticCode SurvivalCurveTruncated = new(
        "survival-curve-truncated",
        Analyst,
        "The survival curves reach their last interval while rows are still at risk.",
        "Set a longer `step`."
    );

    public static readonly DiagnosticCode LogRankUndefined = new(
        "log-rank-undefined",
        Analyst,
        "The log-rank test is undefined, because some groups are never at risk together at one site.",
        "Compare groups that occur within the same sites, or set `hazard-ratio`."
    );

    public static readonly DiagnosticCode PhTestOmitted = new(
        "ph-test-omitted",
        Analyst,
        "The test of proportional hazards is not valid with weights, and is not shown.",
        "Set `ph-test` in the unweighted model."
    );

    public static readonly DiagnosticCode CategoriesUnknownToModel = new(
        "categories-unknown-to-model",
        Analyst,
        "A stored validation counted the categories that its model lacks as missing. A new job is refused.",
        "Name the categories as in the model's schema, or filter those rows out."
    );

    public static readonly DiagnosticCode UnitInOneSchema = new(
        "unit-in-one-schema",
        Analyst,
        "In a stored validation, only one of the job's and the model's schemas gives a column a unit. If they mean different units, the "
            + "predictions are wrong. A new job is refused.",
        "Check the unit, and make the column's `unit` in the job's schema as in the model's."
    );

    public static readonly DiagnosticCode CalibrationSlopeUndefined = new(
        "calibration-slope-undefined",
        Analyst,
        "The calibration slope is undefined, because the score separates the outcome or one row dominates its fit.",
        "Check the score for extreme values, and for columns that contain the outcome."
    );

    public static readonly DiagnosticCode ScoreReversed = new(
        "score-reversed",
        Analyst,
        "The whole confidence interval of the AUC or concordance lies below 0.5, so the score falls with the risk.",
        "Check the event and the score's sign."
    );

    public static readonly DiagnosticCode SiteAddsNothing = new(
        "site-adds-nothing",
        Owner,
        "The outcome does not vary within a site's strata, so its rows add nothing to the estimates. The result still counts them, and "
            + "the analyst is not told which site it is.",
        "Check the outcome's column and its mapping. If they are right, decide whether to tell the analyst."
    );

    public static readonly DiagnosticCode ApprovedFilterRefused = new(
        "approved-filter-refused",
        Owner,
        "The node refuses a job although its filter is approved. The analyst is told only that the filter lacks approval.",
        "Remove the cause that the text gives, or agree on another filter."
    );

    public static readonly DiagnosticCode DatasetsOverlap = new(
        "datasets-overlap",
        Owner,
        "Two datasets have largely the same rows, but separate disclosure logs. Those rows spend both privacy budgets, and an analyst can "
            + "subtract the answers.",
        "Offer only one of the datasets."
    );

    public static readonly DiagnosticCode DisclosureLogsIncomparable = new(
        "disclosure-logs-incomparable",
        Owner,
        "A disclosure log has inherited from one that began separately, so rows that changed since the inherited answers are not noticed.",
        "Compare new requests with the earlier questions before you approve them."
    );
}
