namespace DemoFl.Cli.Tests.Errors;

/// <summary>Error table rows for jobs and models with a schema, with the command lines that trigger them.</summary>
internal static class CasesOfSchemas
{
    private const string Fields =
        """{"fields": [{"name": "age", "type": "number"}, {"name": "sick", "type": "boolean"}], "target": "sick"}""";
    private const string Table = "age,sick\n1,no\n2,yes\n3,no\n4,yes\n5,no\n";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        [
            "schema is set, and data is {data}, which is not a table. Set data to the path of a table, or let each owner start a node with a file of its own."
        ] = f => ["run", "--dry-run", "--set", $"schema={f.Write("s.json", Fields)}"],
        ["schema is set, but model external defines its own inputs. Leave schema out."] = f =>
            [
                "run",
                "--set",
                "model=external",
                "--set",
                "start=w.safetensors",
                "--set",
                "evaluate=false",
                "--set",
                $"schema={f.Write("s.json", Fields)}",
            ],
        ["model is {model}, but that prefix is added by schema. Leave 'prepared:' out."] = f =>
            ["run", "--set", "model=prepared:linear", "--set", $"schema={f.Write("s.json", Fields)}"],
        ["where is set, but with model external the trainer reads the data. Filter the rows there."] = _ =>
            ["run", "--set", "model=external", "--set", "start=w.safetensors", "--set", "evaluate=false", "--set", "where=age > 1"],
        ["where is set, and there is no schema to define its columns. Set schema, or leave it out."] = _ =>
            ["run", "--set", "where=age > 1"],
        ["schema is set, which scales the columns by itself. Leave standardize out."] = f =>
            ["run", "--set", "standardize=true", "--set", $"schema={f.Write("s.json", Fields)}"],
        ["loss is set, and there is no schema to define the target. Set schema, or leave it out."] = f => ["run", "--set", "loss=huber"],
        ["The schema has no target; name the column to predict in \"target\"."] = f =>
            Run(f, Fields.Replace(", \"target\": \"sick\"", "", StringComparison.Ordinal)),
        ["The schema has {n} inputs for a model, and 1 to {n} are allowed; each category and date component counts as one."] = f =>
            Run(f, """{"fields": [{"name": "sick", "type": "boolean"}], "target": "sick"}"""),
        ["The loss is {loss}, which is for numbers, and the target '{name}' has classes; leave the loss out."] = f =>
            Run(f, Fields, "loss=huber"),
        ["There are {n} weights of classes, and the target '{name}' has {n}: {names}."] = f => Run(f, Fields, "class-weights=1/2/3"),
        ["{file}: no row has a value of '{name}', the target column."] = f => Run(f, Fields, table: "age,sick\n1,\n2,NA\n"),
        ["The description of the tabular task is invalid; export the model again."] = f => Predict(f, "{}", Table),
        ["The model's tensors are not those of its columns ({difference}); export it again."] = f =>
            Predict(
                f,
                new TableTask(
                    DemoFl.Tables.TableSchema.Parse(
                        System.Text.Encoding.UTF8.GetBytes(Fields.Replace("boolean", "integer", StringComparison.Ordinal))
                    )
                ).Text,
                Table
            ),
        [
            "Line {line} has no value of '{name}' that the model can use, and a model trained without a schema cannot impute it; fill it in, or remove the line."
        ] = f => Predict(f, null, "age,sick\n1,no\n,yes\n"),
    };

    private static string[] Run(TemporaryFolder f, string schema, string? setting = null, string table = Table) =>
        [
            "run",
            "--dry-run",
            "--set",
            $"schema={f.Write("s.json", schema)}",
            "--set",
            $"data=csv:{f.Write("t.csv", table)}",
            "--set",
            "model=linear",
            .. setting is null ? Array.Empty<string>() : ["--set", setting],
        ];

    /// <summary>Predicts with a model that has the given column metadata or, for null, that of a table without a schema.</summary>
    private static string[] Predict(TemporaryFolder f, string? task, string table)
    {
        var known = TableTask.Of(Datasets.Load($"csv:{f.Write("known.csv", Table)},scale=none").Train)!;
        var model = known.Build("softmax");
        Safetensors.Write(
            f["m.safetensors"],
            model.Layout,
            model.Initialise(1),
            new Dictionary<string, string> { ["model"] = "softmax", [TableTask.Fact] = task ?? known.Text }
        );
        return ["model", "predict", f["m.safetensors"], "--data", $"csv:{f.Write("t.csv", table)}", "--all", "--out", f["p.csv"]];
    }
}
