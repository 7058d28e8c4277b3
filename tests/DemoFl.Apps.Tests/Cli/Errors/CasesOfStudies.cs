namespace DemoFl.Cli.Tests.Errors;

/// <summary>Error table rows for studies, with the command lines that trigger them; f is a temporary folder.</summary>
internal static class CasesOfStudies
{
    private const string Schema = """{"fields": [{"name": "age", "type": "number"}]}""";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["Option '--schema' is required. Give it, or a --project, or a --cohort file that names the schema."] = _ => ["stats", "table-one"],
        ["In '{expression}': {problem}."] = f => ["stats", "table-one", "--cohort", Cohort(f), "--where", "age >"],
        ["The schema has no target. Set formula, for example to 'died ~ age + sex'."] = f =>
            ["stats", "regression", "--cohort", Cohort(f), "--robust"],
        ["question '{name}': set task to one of {tasks}."] = f => ["stats", "study", Cohort(f), "--set", "questions={a: {by: age}}"],
        ["The plan and its schema are larger than 1 MiB. Remove unused columns from the schema."] = f =>
            ["stats", "study", Cohort(f), "--set", "questions={a: {task: table-one, columns: c0}}", "--set", $"schema={WideSchema(f)}"],
        ["{file} is not a query's result. Give a file of --page, or a folder with a {name}."] = f =>
            ["stats", "report", Cohort(f), "--out", f["report.html"]],
        ["{file} has no filter or derived column. Ask without an approval."] = f =>
            ["privacy", "cohort", f.Write("t.csv", "age"), "--approve", Cohort(f)],
        ["There is no cohort or file {id}. Run the command without options to list the cohorts."] = f =>
            ["privacy", "cohort", f.Write("t.csv", "age"), "--revoke", "5d41"],
        [
            "A score can single out a row, so task validate has no level strict. Ask in a plan that the owners approve, or "
                + "at level audited."
        ] = f => ["stats", "validate", "--cohort", Cohort(f), "--score", "age", "--outcome", "age"],
        ["score-type is set, and score is not. Leave it out."] = f => Validate(f, "--score-type", "link"),
        ["folds is set, and formula is not. Leave it out."] = f => Validate(f, "--folds", "3"),
        ["formula and outcome are both set. Leave outcome out: the formula names it."] = f =>
            Validate(f, "--formula", "age ~ 1", "--outcome", "age"),
        ["fitted and family are both set. Leave family out: the model has one."] = f =>
            Validate(f, "--fitted", Fitted(f), "--family", "poisson"),
        ["score is set, and outcome is not. Set it to a column, or to Surv(time, event)."] = f => Validate(f, "--score", "age"),
        ["Task validate needs exactly one of fitted (a model's file), score (an expression) and formula (to cross-validate)."] = f =>
            Validate(f),
        ["models: {file} does not exist. Name a safetensors file, such as a job's model.safetensors."] = f =>
            Evaluate(f, $"models={f["none"]}"),
        ["models: {file}: '{tensor}' is not finite. Export a model whose values are finite."] = f => Evaluate(f, $"models={NotFinite(f)}"),
        ["models has two named '{name}'. Name each, as in first=FILE,second=FILE."] = f => Evaluate(f, "models=a/model,b/model"),
        ["{key} is set, but task evaluate takes its files from the key models. Name the file there."] = f => Evaluate(f, "start=m"),
        ["task evaluate has no level dp and takes no epsilon. Leave them out."] = f => Evaluate(f, "models=m", "level=dp"),
        ["level is set, which in task evaluate covers only the curves. Set curves to true, or leave level out."] = f =>
            Evaluate(f, "models=m", "level=audited"),
        ["metrics has {name}, which is the name of a pooled measure. Leave it out, or rename it in the trainers."] = f =>
            Evaluate(f, "models=m", "metrics=n"),
        ["fitted: {file} is not a file of at most {n} MiB. Name a finished job's model."] = f => Validate(f, "--fitted", f["none.json"]),
        [
            "fitted: {file} is neither a fitted formula nor a model with a schema that predicts two classes or a number. "
                + "Name a result-model.json, model.json or safetensors file."
        ] = f => Validate(f, "--fitted", Bad.Checkpoint(f)),
        ["question '{name}': set fitted beside questions. It is the model of each validation without a score or formula."] = f =>
            ["stats", "study", Cohort(f), "--set", "questions={a: {task: validate, fitted: model.json}}"],
        ["question '{name}': set by-site beside questions. Owners consent to it for the whole plan."] = f =>
            ["stats", "study", Cohort(f), "--set", "questions={a: {task: table-one, by-site: true}}"],
        ["by-site is set, but layout plain shows a site's figures even if another site withholds its own. Leave layout out."] = f =>
            Evaluate(f, "models=m", "by-site=true", "layout=plain"),
        ["by-site is set, but the plan asks all sites for no Table 1, model or validation. Leave it out."] = f =>
            ["stats", "study", Cohort(f), "--set=by-site=true", "--set=questions={a: {task: survival, formula: 'Surv(age, age > 9) ~ 1'}}"],
        ["The fitted formula is damaged, or has a later format version. Use the file as the run wrote it."] = f =>
            Validate(f, "--fitted", f.Write("model.json", """{"formulaModel": 2}""")),
        ["A fitted formula predicts every row of a table. Give a table, without --split and --model."] = f =>
            ["model", "predict", Fitted(f), "--data", Bad.Grey, "--index", "0"],
        ["A fitted formula is evaluated at the sites. Use `demofl stats validate --fitted FILE`."] = f =>
            ["model", "evaluate", Fitted(f), "--data", f.Write("t.csv", "age\n1")],
    };

    /// <summary>The file of the formula age ~ 1.</summary>
    private static string Fitted(TemporaryFolder f) =>
        f.Write(
            "result-model.json",
            $$"""
            {"formulaModel": 1, "family": "gaussian", "formula": "age ~ 1", "coefficients": [{"term": "Intercept", "value": 50}],
             "variables": [], "outcome": {"name": "age"}, "schema": {{System.Text.Json.JsonSerializer.Serialize(Schema)}} }
            """
        );

    private static string[] Validate(TemporaryFolder f, params string[] options) =>
        ["stats", "validate", "--cohort", Cohort(f), "--level", "audited", .. options];

    private static string WideSchema(TemporaryFolder f)
    {
        string categories = string.Join(',', Enumerable.Range(0, 1_000).Select(i => $"\"{i}\""));
        var fields = Enumerable.Range(0, 70).Select(i => $$"""{"name": "c{{i}}", "type": "string", "categories": [{{categories}}]}""");
        return f.Write("wide.json", $$"""{"fields": [{{string.Join(',', fields)}}]}""");
    }

    private static string Cohort(TemporaryFolder f) => f.Write("cohort.yaml", $"schema: '{f.Write("schema.json", Schema)}'");

    private static string[] Evaluate(TemporaryFolder folder, params string[] settings) =>
        ["server", "--port=0", $"--folder={folder["run"]}", "--set=task=evaluate", .. settings.Select(setting => $"--set={setting}")];

    private static string NotFinite(TemporaryFolder folder)
    {
        Safetensors.Write(folder["model"], new ParameterLayout([new TensorShape("w", [1])]), [float.NaN]);
        return folder["model"];
    }
}
