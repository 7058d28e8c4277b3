namespace DemoFl.Cli.Tests.Errors;

/// <summary>Error table rows for differential privacy, with the command lines that trigger them; f is a temporary folder.</summary>
internal static class CasesOfPrivacy
{
    private const string Unbounded = """{"fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "number"}], "target": "y"}""";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["epsilon is {n}, which needs more noise than leaders can sample. Raise epsilon."] = _ =>
            "stats histogram --column age --from 0 --to 9 --epsilon 0.0001 --set delta=1e-15".Split(' '),
        ["epsilon is set, and layout {layout} has no leaders to add noise. Set layout to masked or rotating."] = f =>
            ["run", "--set", "epsilon=1", "--set", "layout=plain"],
        ["epsilon is set, and layout coopetitive adds no noise. Set layout to masked or rotating, or leave epsilon out."] = f =>
            ["run", "--set", "model=trees", "--set", "schema=s.json", "--set", "epsilon=1", "--set", "layout=coopetitive"],
        ["{key} is set, but does not apply to trees with epsilon. Leave it out."] = f =>
            ["run", "--set", "model=trees", "--set", "schema=s.json", "--set", "epsilon=1", "--set", "unit=owner"],
        ["model-for is parties, but in this layout the server computes the model. Set layout to coopetitive."] = f =>
            ["run", "--set", "model=trees", "--set", "schema=s.json", "--set", "model-for=parties"],
        ["Trees with an epsilon support regression only with the loss squared. Leave loss out."] = f =>
            [
                "privacy",
                "plan",
                "--set",
                "epsilon=1",
                "--set",
                "model=trees",
                "--set=loss=poisson",
                "--set",
                $"schema={f.Write("s.json", Unbounded)}",
            ],
        [
            "Trees with an epsilon need public bounds for {names}. Give a number a minimum and a maximum within 1e15 in the schema, and leave \"day\" out of a date's parts."
        ] = f => ["privacy", "plan", "--set", "epsilon=1", "--set", "model=trees", "--set", $"schema={f.Write("s.json", Unbounded)}"],
        [
            "epsilon is set, and the columns of data would be scaled by their exact means, which differential privacy does not cover. Set schema; `demofl data describe` writes one with bounds."
        ] = f => ["run", "--set", "epsilon=1", "--set", "data=csv:patients.csv"],
        ["sample-rate is set, but applies only to model external with unit record. Leave it out."] = f =>
            ["run", "--set", "epsilon=1", "--set", "sample-rate=0.1"],
        ["{key} is set, but does not apply to training with epsilon. Leave it out."] = f =>
            ["run", "--set", "epsilon=1", "--set", "standardize=true"],
        ["{key} is set, and epsilon is not. Leave it out, or set epsilon."] = f => ["run", "--set", "delta=0.001"],
        [
            "epsilon is {n} for {n} rounds, which needs more noise than leaders can sample and would make the model useless. Raise epsilon, or lower rounds."
        ] = f => ["privacy", "plan", "--set", "epsilon=0.001", "--set", "rounds=10000"],
        [
            """epsilon is set, and the schema gives no bounds for {names}, and differential privacy does not cover exact means; add "constraints": {"minimum": ..., "maximum": ...} with public values."""
        ] = f => Plan(f, """{"fields": [{"name": "age", "type": "number"}, {"name": "sick", "type": "boolean"}], "target": "sick"}"""),
        [
            "epsilon is set, and column '{name}' is imputed from the data, which differential privacy does not cover; remove its \"fill\" from the schema."
        ] = f =>
            Plan(
                f,
                """{"fields": [{"name": "age", "type": "number", "fill": "median", "constraints": {"minimum": 0, "maximum": 120}}, {"name": "sick", "type": "boolean"}], "target": "sick"}"""
            ),
        ["epsilon is set, and the schema has the day of '{name}' as a number, which has no bounds; leave \"day\" out of its parts."] = f =>
            Plan(
                f,
                """{"fields": [{"name": "came", "type": "date", "parts": ["day"]}, {"name": "sick", "type": "boolean"}], "target": "sick"}"""
            ),
        ["The job has no local data to count. Give the approximate total number of rows with --rows."] = f =>
            Plan(
                f,
                """{"fields": [{"name": "age", "type": "number", "constraints": {"minimum": 0, "maximum": 120}}, {"name": "sick", "type": "boolean"}], "target": "sick"}"""
            ),
        ["--rows is {n}; it must be 1 to 10000000."] = f => ["privacy", "plan", "--set", "epsilon=1", "--rows", "0"],
        ["The job has no epsilon, and so no noise. Set it, such as --set epsilon=1."] = f => ["privacy", "plan"],
        ["There is no {file}. Give the path of a node's dataset."] = f => ["privacy", "book", f["none.csv"]],
        ["--delta is {n}; it must be above 0 and below 1."] = f => ["privacy", "book", f.Write("patients.csv", "age\n"), "--delta", "2"],
    };

    private static string[] Plan(TemporaryFolder f, string schema) =>
        ["privacy", "plan", "--set", "epsilon=1", "--set", $"schema={f.Write("s.json", schema)}"];
}
