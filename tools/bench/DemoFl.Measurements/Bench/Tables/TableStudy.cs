using System.Text.Json.Nodes;
using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Tables;

/// <summary>
/// The tabular workflow through the CLI: infer a schema, extend it per owner, accept the proposed mappings, train with secure aggregation
/// and predict.
/// </summary>
internal sealed class TableStudy(OwnersTables tables, string data, string folder)
{
    /// <summary>The shared schema's file.</summary>
    public string Schema => Path.Combine(folder, "schema.json");

    /// <summary>The mapping with the missing-value codes that owners know of.</summary>
    private string Declared => Path.Combine(folder, "declared.json");

    /// <summary>Returns the AUC or RMSE on the held-out rows.</summary>
    /// <exception cref="MeasurementException">A command failed.</exception>
    public async Task<double> RunAsync(CancellationToken cancellation)
    {
        string[] owners = await PrepareAsync(cancellation);
        DeclareCodes();
        string model = await TrainAsync(owners, cancellation);
        return Evaluate(TableModel.Open(model), await PrepareTestAsync(cancellation), cancellation);
    }

    /// <summary>Makes the schema, and returns each owner's data set with the mapping that was proposed.</summary>
    /// <exception cref="MeasurementException">A command failed.</exception>
    public async Task<string[]> PrepareAsync(CancellationToken cancellation)
    {
        await AgreeAsync(cancellation);
        return await Task.WhenAll(tables.Files.Select((file, i) => MapAsync(file, $"{i}.json", cancellation)));
    }

    /// <summary>Returns the held-out dataset with its proposed mapping.</summary>
    public Task<string> PrepareTestAsync(CancellationToken cancellation) => MapAsync("test.csv", "test.json", cancellation);

    /// <summary>The area under the ROC curve, or the root mean squared error.</summary>
    public double Evaluate(ITableModel known, string test, CancellationToken cancellation)
    {
        using var rows = known.OpenRows(test);
        List<(double Said, double Truth)> answers = [];
        foreach (var answer in known.Answer(rows, cancellation))
        {
            answers.Add((answer.Outputs.Span[^1], answer.Target));
        }

        if (!tables.IsError)
        {
            return AreaUnderCurve([.. answers]);
        }

        var errors = answers.Select(answer => answer.Said - answer.Truth);
        return Math.Sqrt(errors.Average(error => error * error));
    }

    private static Task CallAsync(CancellationToken cancellation, params string[] arguments) =>
        Demofl.RunAsync(arguments, _ => Task.CompletedTask, cancellation);

    /// <summary>Runs a command of <c>data</c> that leaves no file beside the table.</summary>
    private static Task ReadAsync(CancellationToken cancellation, params string[] arguments) =>
        CallAsync(cancellation, ["data", .. arguments, "--no-accept"]);

    private void DeclareMissing()
    {
        var fields = new JsonObject();
        foreach (var field in tables.MissingZeros is [] ? [] : JsonNode.Parse(File.ReadAllText(Schema))!["fields"]!.AsArray())
        {
            string name = (string)field!["name"]!;
            fields[name] = new JsonObject
            {
                ["missing"] = tables.MissingZeros.Contains(name) ? new JsonArray("-9", "0") : new JsonArray("-9"),
            };
        }

        File.WriteAllText(Declared, new JsonObject { ["fields"] = fields }.ToJsonString());
    }

    private void DeclareCodes()
    {
        if (tables.Codes is var (column, categories))
        {
            var schema = JsonNode.Parse(File.ReadAllText(Schema))!;
            var fields = schema["fields"]!.AsArray();
            fields[fields.Single(f => (string?)f!["name"] == column)!.GetElementIndex()] = new JsonObject
            {
                ["name"] = column,
                ["type"] = "string",
                ["categories"] = new JsonArray([.. categories.Select(c => (JsonNode)c)]),
            };
            File.WriteAllText(Schema, schema.ToJsonString());
        }
    }

    private async Task AgreeAsync(CancellationToken cancellation)
    {
        await ReadAsync(cancellation, "describe", PathOf(tables.Files[0]), "--target", tables.Target, "--out", Schema);
        DeclareMissing();
        foreach (string file in tables.Files[1..])
        {
            await ReadAsync(cancellation, "describe", PathOf(file), "--with", Schema, "--mapping", Declared, "--out", Schema);
        }

        if (tables.LeftOut is not null)
        {
            var schema = JsonNode.Parse(await File.ReadAllTextAsync(Schema, cancellation))!;
            var fields = schema["fields"]!.AsArray();
            fields.Remove(fields.Single(f => (string?)f!["name"] == tables.LeftOut));
            await File.WriteAllTextAsync(Schema, schema.ToJsonString(), cancellation);
        }
    }

    /// <summary>The data set of a file with the mapping that was proposed.</summary>
    private async Task<string> MapAsync(string file, string mapping, CancellationToken cancellation)
    {
        string path = Path.Combine(folder, mapping);
        await ReadAsync(cancellation, "check", PathOf(file), "--schema", Schema, "--mapping", Declared, "--out", path);
        return File.Exists(path) ? $"csv:{PathOf(file)},mapping={path}" : $"csv:{PathOf(file)}";
    }

    private async Task<string> TrainAsync(string[] owners, CancellationToken cancellation)
    {
        string? model = null;
        Task[] nodes = [];
        string[] settings = [$"schema={Schema}", "model=linear", $"parties={owners.Length}"];
        var options = settings.SelectMany(setting => new[] { "--set", setting });
        string[] server = ["server", "--json", "--port", "0", "--folder", Path.Combine(folder, "run"), .. options];
        await Demofl.RunAsync(server, Told, cancellation);
        await Task.WhenAll(nodes);
        return model ?? throw new MeasurementException("The server ended without a model.");

        Task Told(string line)
        {
            var happened = JsonNode.Parse(line)!;
            if ((string?)happened["event"] == "listening")
            {
                string address = (string)happened["address"]!;
                nodes =
                [
                    .. owners.Select(
                        (owner, i) =>
                            CallAsync(
                                cancellation,
                                "node",
                                "--server",
                                address,
                                "--name",
                                $"owner-{i + 1}",
                                "--keys",
                                Path.Combine(folder, "keys"),
                                "--data",
                                $"{owner},test=0"
                            )
                    ),
                ];
            }

            model = (string?)happened["event"] == "finished" ? Path.Combine(folder, "run", "best.safetensors") : model;
            return Task.CompletedTask;
        }
    }

    private static double AreaUnderCurve((double Said, double Truth)[] answers)
    {
        double[] sick = [.. answers.Where(a => a.Truth == 1).Select(a => a.Said)],
            well = [.. answers.Where(a => a.Truth == 0).Select(a => a.Said)];
        return sick.Average(s =>
            well.Average(w =>
                (s - w) switch
                {
                    > 0 => 1,
                    0 => 0.5,
                    _ => 0,
                }
            )
        );
    }

    private string PathOf(string file) => Path.Combine(data, tables.Subfolder, file);
}
