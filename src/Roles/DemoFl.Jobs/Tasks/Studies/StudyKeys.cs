namespace DemoFl.Jobs;

/// <summary>The job keys of a study's questions. One task introduces each, and others may share it.</summary>
internal static class StudyKeys
{
    public static readonly JobSetting<string> Columns = QueryKey.Expression(
        "columns",
        "COLUMN[,COLUMN...]",
        "the columns to use; none for all inputs of the schema",
        ','
    );
    public static readonly JobSetting<string> Family = QueryKey.Choice(
        "family",
        "GLM family; auto: gaussian or binomial, by the target's type",
        ["auto", .. Analytics.Studies.GlmVariant.All.Select(variant => variant.Name)]
    );
    public static readonly JobSetting<string> Formula = QueryKey.Expression(
        "formula",
        "OUTCOME ~ TERMS",
        "the model as in R; for the tasks survival and cox, the outcome is Surv(time, event)"
    );
    public static readonly JobSetting<string> Weights = QueryKey.Expression(
        "weights",
        "COLUMN or EXPRESSION",
        "case weights; 0 omits a row"
    );
    public static readonly JobSetting<bool> Robust = QueryKey.Flag("robust", "sandwich standard errors");
    public static readonly JobSetting<bool> IndependentRows = QueryKey.Flag(
        "independent-rows",
        "tests and intervals may take several rows of one person as independent"
    );
    public static readonly JobSetting<string> Propensity = QueryKey.Expression(
        "propensity",
        "TREATMENT ~ TERMS",
        "a logistic model of the compared treatment, whose probabilities weigh the rows"
    );
    public static readonly JobSetting<string> MaxWeight = QueryKey.Text(
        "max-weight",
        "NUMBER",
        "the bound at which propensity weights are truncated; none for 100"
    );
    public static readonly JobSetting<string> Estimand = QueryKey.Choice(
        "estimand",
        "the effect that propensity weights estimate: ate in all rows, or att in the treated",
        Analytics.Studies.Propensity.Ate,
        Analytics.Studies.Propensity.Att
    );
    public static readonly JobSetting<string> By = QueryKey.Expression(
        "by",
        "COLUMN or EXPRESSION",
        "the groups to compare; the key columns selects the variables"
    );
    public static readonly JobSetting<string> Step = QueryKey.Text(
        "step",
        "TIME",
        "the time grid's spacing, such as 365/12; none for a grid that fits the data"
    );
    public static readonly JobSetting<string> Times = QueryKey.Text(
        "times",
        $"TIME[,TIME...] with at most {Analytics.Studies.SurvivalAnalysis.MaxTimes} times",
        "the times at which to report survival or a Cox model's risks, such as 365,5*365; none for round ones",
        ','
    );
    public static readonly JobSetting<bool> HazardRatio = QueryKey.Flag(
        "hazard-ratio",
        "an unstratified hazard ratio between the curves' groups, as for external controls"
    );

    public static readonly JobSetting<string> Competing = QueryKey.Expression(
        "competing",
        "EVENT[,EVENT...]",
        "events that preclude the formula's, as columns or conditions; curves are then of cumulative incidence, and a model is Fine-Gray's",
        ','
    );

    public static readonly JobSetting<string> Censoring = QueryKey.Expression(
        "censoring",
        "CONDITION[,CONDITION...]",
        "the other outcomes in the event's column that only end the observation; risks and curves need each here or in competing",
        ','
    );

    public static readonly JobSetting<string> ExactCurves = QueryKey.Choice(
        "exact-curves",
        "whether curves show single events; auto: at level audited, in a plan, and in a project whose terms have this key",
        "auto",
        "false",
        "true"
    );

    public static readonly JobSetting<string> Rmean = QueryKey.Text("rmean", "TIME", "the horizon of the restricted mean survival time");

    public static readonly JobSetting<string> At = QueryKey.Expression(
        "at",
        "COLUMN[ = VALUES][; ...]",
        "the covariates at which to estimate standardised risks, such as arm; age = c(50, 70); the first column's values are compared",
        ';'
    );

    public static readonly JobSetting<string> Periods = QueryKey.Text(
        "periods",
        "TIME[,TIME...]",
        "the times that divide the periods in which a term such as tt(arm) has effects of its own",
        ','
    );

    public static readonly JobSetting<int> Imputations = QueryKey.Integer(
        "imputations",
        preset: 0,
        low: 0,
        Analytics.Studies.Imputation.MaxCount,
        "the number of imputations of missing covariates, such as 20; 0 leaves incomplete rows out"
    );

    public static readonly JobSetting<string> Impute = QueryKey.Expression(
        "impute",
        "COLUMN[,COLUMN...]",
        "further columns that help to impute, such as the reason why a value is missing",
        ','
    );

    public static readonly JobSetting<string> PhTest = QueryKey.Choice(
        "ph-test",
        "the function of time for a test of proportional hazards",
        QueryKey.None,
        "identity",
        "log"
    );
}
