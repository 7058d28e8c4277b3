using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Drivers;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>A function keeps a copy, kept_x, of each column file_x. A job must not be able to tell them apart.</summary>
[Slow]
public sealed class KeptCopyTests
{
    private const string Schema = """
        {"fields": [
            {"name": "age", "type": "number"}, {"name": "file_x", "type": "number"}, {"name": "file_w", "type": "number"},
            {"name": "file_g", "type": "string", "categories": ["a", "b", "c"]}, {"name": "file_b", "type": "boolean"},
            {"name": "file_n", "type": "number"}, {"name": "file_y", "type": "number"}]}
        """;

    /// <param name="columns">The letters of the job's columns, with the target's last.</param>
    /// <param name="files">The end of the names of the compared results.</param>
    /// <param name="keys">The job's keys, in which @ stands for file or kept.</param>
    [Theory]
    [InlineData("wgb", ".csv", "task=table-one|columns=@_b|by=@_g|where=@_w > 0.8")]
    [InlineData("xwgy", ".csv", "task=regression|formula=@_y ~ @_x + @_g|weights=@_w|where=@_w > 0.8")]
    [InlineData("xwgb", "model.json", "task=trees|rounds=1|max-depth=2|max-bin=8|held-out=0.3|subsample=0.7|where=@_w > 0.8")]
    public async Task Copies_WithACohortAFilterAndMissingValues_GiveExactlyTheResultsOfTheColumns(string columns, string files, string keys)
    {
        await using var service = await TrialProject.StartAsync();
        string schema = await CopyAsync(service);

        string expected = await ResultAsync("file");
        string found = await ResultAsync("kept");

        Assert.NotEmpty(expected);
        Assert.Equal(expected, found.Replace("kept_", "file_", StringComparison.Ordinal));

        async Task<string> ResultAsync(string prefix) =>
            string.Concat(FilesIn(await RunAsync(service, schema, prefix, columns, keys), files).Select(ContentOf));
    }

    /// <summary>
    /// Updates are rounded stochastically, so the last digits of any two runs differ. No copy is numeric, because the noise on such a
    /// column's scale differs between columns.
    /// </summary>
    [Fact]
    public async Task Copies_InALinearModel_GiveTheWeightsOfTheColumns()
    {
        const string Keys = "model=linear|solver=sgd|rounds=2|evaluate=false|where=@_g != \"c\"";
        await using var service = await TrialProject.StartAsync();
        string schema = await CopyAsync(service);

        float[] expected = await WeightsAsync("file");
        float[] found = await WeightsAsync("kept");

        Assert.Equal(expected, found, (one, other) => Math.Abs(one - other) <= 1e-6);

        async Task<float[]> WeightsAsync(string prefix)
        {
            byte[] model = File.ReadAllBytes(FilesIn(await RunAsync(service, schema, prefix, "gb", Keys), ".safetensors")[^1]);
            return MemoryMarshal.Cast<byte, float>(model.AsSpan(sizeof(long) + BitConverter.ToInt32(model))).ToArray();
        }
    }

    [Fact]
    public async Task Copy_OfZerosAndOnesThatASchemaCallsBooleans_IsRefusedLikeAnyNumbers()
    {
        await using var service = await TrialProject.StartAsync();
        var schema = JsonNode.Parse(await CopyAsync(service))!;
        schema["fields"]!.AsArray().Single(field => $"{field!["name"]}" == "kept_n")!["type"] = "boolean";
        string file = service.Folder.Write("job-schema.json", schema.ToJsonString());

        uint job = await service.SubmitAsync("task=table-one", "columns=kept_n", $"schema={file}");

        await service.FailureAsync(job, "was kept with another type");
    }

    /// <summary>Returns the schema with the copies. The rows outside the cohort lie between the others.</summary>
    private static async Task<string> CopyAsync(HostedFederation service)
    {
        var random = new Random(11);
        service.Folder.Write("schema.json", Schema);
        foreach (string site in service.Sites)
        {
            var rows = Enumerable.Range(0, 400).Select(_ => DrawRow(random));
            File.WriteAllLines(service.Folder[$"{site}.csv"], ["age,file_x,file_w,file_g,file_b,file_n,file_y", .. rows]);
        }

        string[] limits = ["max-kept-columns=6", "max-calls=1000"];
        await service.ApproveAsync(["work=studies,training,functions", "where=age >= 40", "risk=medium", .. limits]);
        await using var session = await service.OpenAsync();
        var result = await session.CallAsync(new DriverRequest("copy", new MapValue()), CancellationToken.None);
        return ((MapValue)result.Value).Text("schema");
    }

    private static string DrawRow(Random random)
    {
        double x = random.NextDouble();
        string[] cells =
        [
            $"{x:R}",
            $"{0.5 + (2 * random.NextDouble()):R}",
            $"{"aaaaabbc"[random.Next(8)]}",
            random.NextDouble() < x ? "true" : "false",
            $"{random.Next(2)}",
            $"{x + random.NextDouble():R}",
        ];
        return $"{random.Next(20, 90)},{string.Join(',', cells.Select(cell => random.Next(20) == 0 ? "" : cell))}";
    }

    /// <summary>Runs a job on the columns with this prefix, and returns its folder.</summary>
    private static async Task<string> RunAsync(HostedFederation service, string schema, string prefix, string columns, string keys)
    {
        var own = JsonNode.Parse(schema)!;
        string[] names = ["age", .. columns.Select(letter => $"{prefix}_{letter}")];
        own["fields"]!.AsArray().RemoveAll(field => !names.Contains($"{field!["name"]}"));
        own["target"] = names[^1];
        string file = service.Folder.Write("job-schema.json", own.ToJsonString());
        uint job = await service.SubmitAsync([.. keys.Replace("@", prefix, StringComparison.Ordinal).Split('|'), $"schema={file}"]);
        await ApproveUntilAnsweredAsync(service, job);
        return service.Folder["server", "jobs", $"{job:0000}"];
    }

    private static string[] FilesIn(string folder, string ending) =>
        [.. Directory.GetFiles(folder, $"*{ending}", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    /// <summary>Beside the trees, a model has its schema, with the versions of the kept columns.</summary>
    private static string ContentOf(string path)
    {
        string text = File.ReadAllText(path);
        return Path.GetExtension(path) == ".csv" ? text : $"{JsonNode.Parse(text)!["learner"]!["gradient_booster"]}";
    }

    private static async Task ApproveUntilAnsweredAsync(HostedFederation service, uint job)
    {
        var result = service.ResultAsync(job);
        await Polling.UntilAsync(() =>
        {
            Array.ForEach(service.Pending, request => request.Approve());
            return result.IsCompleted;
        });
        await result;
    }
}
