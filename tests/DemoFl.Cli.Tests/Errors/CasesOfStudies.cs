namespace DemoFl.Cli.Tests.Errors;

/// <summary>Error table rows for studies, with the command lines that trigger them; f is a temporary folder.</summary>
internal static class CasesOfStudies
{
    private const string Schema = """{"fields": [{"name": "age", "type": "number"}]}""";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["Option '--schema' is required. Give it, or a --cohort file that names the schema."] = _ => ["stats", "table-one"],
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
    };

    private static string WideSchema(TemporaryFolder f)
    {
        string categories = string.Join(',', Enumerable.Range(0, 1_000).Select(i => $"\"{i}\""));
        var fields = Enumerable.Range(0, 70).Select(i => $$"""{"name": "c{{i}}", "type": "string", "categories": [{{categories}}]}""");
        return f.Write("wide.json", $$"""{"fields": [{{string.Join(',', fields)}}]}""");
    }

    private static string Cohort(TemporaryFolder f) => f.Write("cohort.yaml", $"schema: '{f.Write("schema.json", Schema)}'");
}
