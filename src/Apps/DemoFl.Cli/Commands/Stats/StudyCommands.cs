using System.CommandLine;
using DemoFl.Analytics.Studies;

namespace DemoFl.Cli.Commands.Stats;

/// <summary>The <c>demofl stats</c> commands that take a cohort. Each of their own options sets the job key of its name.</summary>
internal static class StudyCommands
{
    public static Command TableOne() =>
        Create(
            "table-one",
            """
            Describe a cohort by group: means, quartiles, counts, missing values, standardised differences and tests.
            Each node must allow the task table-one.

            Example:
              demofl stats table-one --schema schema.json --by arm --columns age,sex,stage
            """,
            "a cell",
            Text("--by", "The groups to compare: a categorical column, or an expression such as 'age >= 65'."),
            Text("--columns", "The variables, e.g. age,sex. Default: those of --complete, or else all."),
            BySite()
        );

    public static Command Regression() =>
        Create(
            "regression",
            """
            Fit a generalised linear model (GLM) over all parties' datasets: coefficients, standard errors, p-values, confidence intervals.
            The result equals an unpenalised fit on the pooled complete rows. Each node must allow the task regression.
            With --formula you also get odds or rate ratios and likelihood-ratio tests.

            Examples:
              demofl stats regression --schema schema.json --formula 'died ~ arm * sex + age' --parties 4 --roster roster.txt
              demofl stats regression --schema schema.json --columns age,sex --family poisson
              demofl node --server http://127.0.0.1:7070 --name alice --data patients.csv,mapping=mapping.json --allow regression
            """,
            "a category's coefficient",
            Text("--formula", "The model as in R, e.g. 'died ~ arm * sex + log(marker)'. Default: the schema's target on --columns."),
            Text("--columns", "Predictor columns, e.g. age,sex. Default: all inputs of the schema."),
            Family(),
            Weights(),
            Robust(),
            Imputations(),
            Impute(),
            BySite()
        );

    public static Command Survival() =>
        Create(
            "survival",
            """
            Estimate Kaplan-Meier curves by group on a time grid, and compare them by a log-rank test stratified by site.
            Each node must allow the task survival.

            Example:
              demofl stats survival --schema schema.json --formula 'Surv(days, died) ~ arm' --page curves.html
            """,
            "a point of a curve",
            [
                Text(
                    "--formula",
                    "Surv(TIME, EVENT) ~ GROUP, or ~ 1 for one curve. A term strata(X) stratifies the test.",
                    isRequired: true
                ),
                Text("--step", "The grid's spacing in the unit of TIME, e.g. 365/12. Default: a grid that fits the data."),
                Text("--times", "The times at which to report survival, e.g. 365,1825. Default: a few round ones."),
                Text("--rmean", "Add the restricted mean survival time up to this time, and its differences between the groups."),
                new Option<bool>("--hazard-ratio")
                {
                    Description = "Add an unstratified hazard ratio between the groups, as for external controls.",
                },
                Text("--competing", "Events that preclude EVENT, as columns or conditions. The curves are then of cumulative incidence."),
                Censoring(),
                new Option<bool>("--exact-curves")
                {
                    Description = "In a project, show single events instead of pooled steps. The owners are asked unless its terms say so.",
                },
            ]
        );

    public static Command Cox()
    {
        Option[] survival =
        [
            Text("--at", "Add standardised risks and their differences at these covariates, e.g. arm or 'arm; age = c(50, 70)'."),
            Text("--times", "The times of those risks, e.g. 365,1825. Default: a few round ones."),
            Text("--periods", "The times that divide the periods in which a term such as tt(arm) has effects of its own."),
            Text("--competing", "Events that preclude EVENT, as columns or conditions. The model is then that of Fine and Gray."),
            Censoring(),
            Text("--ph-test", "Test proportional hazards against effects that change with this function of time: identity or log."),
        ];
        var formula = Text("--formula", "Surv(TIME, EVENT) ~ TERMS, as in R.", isRequired: true);
        return Create(
            "cox",
            """
            Fit a Cox proportional hazards model, stratified by site and with Efron's method for ties: hazard ratios and tests.
            Each node must allow the task cox.

            Example:
              demofl stats cox --schema schema.json --formula 'Surv(days, died) ~ arm + age + stage'
            """,
            "a category's coefficient",
            [formula, Weights(), Robust(), Imputations(), Impute(), .. survival, BySite()]
        );
    }

    public static Command Validate() =>
        Unweighted(
            "validate",
            """
            Validate a finished job's model or a published score on all parties' rows, or cross-validate a formula: AUC, Brier score and
            calibration; the C-index for survival; errors for numbers. Each owner also sees the figures of their own rows.
            Each node must allow the task validate and accept level audited. Other owners can approve it in a plan.

            Examples:
              demofl stats validate --schema schema.json --level audited --fitted runs/adjusted/result-model.json
              demofl stats validate --schema schema.json --level audited --outcome died --score '0.04 * age - 3' --score-type link
              demofl stats validate --schema schema.json --level audited --formula 'died ~ age + stage' --folds 5
            """,
            "a group of scores",
            [
                Text("--fitted", "A model's file: a formula's result-model.json, the model.json of trees, or a safetensors checkpoint."),
                Text("--score", "A published score as an expression. It needs --outcome."),
                Text(
                    "--score-type",
                    "prediction (a probability, number or prognostic index), link (log odds) or points. Default: prediction."
                ),
                Text("--outcome", "A column, an expression or Surv(TIME, EVENT). Default: that of the fitted model."),
                Text("--formula", "A regression or Cox formula to cross-validate."),
                Text("--folds", "The number of folds. Default: 5."),
                Text("--family", "The family of a score or formula: gaussian, binomial or poisson. Default: by the outcome's type."),
                BySite(),
            ]
        );

    private static Option<string?> Weights() => Text("--weights", "A column or expression of case weights; 0 omits a row.");

    private static Option<string?> Family()
    {
        var family = Text("--family", "GLM family. Default: gaussian for numbers, and binomial for two categories.");
        family.CompletionSources.Add([.. GlmVariant.All.Select(variant => variant.Name)]);
        return family;
    }

    private static Option<string?> Imputations() =>
        Text("--imputations", "Impute missing covariates this many times, e.g. 20, and pool the fits. Default: leave such rows out.");

    private static Option<string?> Impute() => Text("--impute", "Further columns that help to impute, e.g. 'weight,year'.");

    private static Option<bool> BySite() => new("--by-site") { Description = "Add each site's own figures, if every owner consents." };

    private static Option<string?> Censoring() =>
        Text("--censoring", "The other outcomes in the column of EVENT that only end the observation, as conditions.");

    private static Option<bool> Robust() => new("--robust") { Description = "Report robust (sandwich) standard errors." };

    private static Option<bool> IndependentRows() =>
        new("--independent-rows") { Description = "Let tests and intervals take several rows of one person as independent." };

    private static Option<string?> Text(string name, string description, bool isRequired = false) =>
        new(name) { Description = description, Required = isRequired };

    private static Command Create(string task, string description, string minRows, params Option[] own) =>
        Unweighted(
            task,
            description,
            minRows,
            [
                .. own,
                Text(
                    "--propensity",
                    "Weigh rows by the inverse probability of their treatment, from a logistic model such as 'arm ~ age + sex'."
                ),
                Text("--max-weight", "Truncate propensity weights at this bound. Default: 100."),
                Text("--estimand", "The effect that propensity weights estimate: ate in all rows, or att in the treated. Default: ate."),
            ]
        );

    private static Command Unweighted(string task, string description, string minRows, params Option[] own)
    {
        var command = new Command(task, description);
        var question = new TableQueryOptions(task, minRows) { Cohort = new() };
        Option[] options = [.. own, IndependentRows()];
        Array.ForEach(options, command.Options.Add);
        question.AddTo(command);
        command.SetAction((parsed, _) => question.RunAsync(parsed, KeysOf(parsed, options)));
        return command;
    }

    private static (string Key, object? Value)[] KeysOf(ParseResult parsed, Option[] options) =>
        Array.ConvertAll(options, option => (option.Name[2..], ValueOf(parsed, option)));

    private static object? ValueOf(ParseResult parsed, Option option) =>
        parsed.GetResult(option) is { Implicit: false } given ? given.GetValueOrDefault<object>() : null;
}
