using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>The trial GBSG2 (Schumacher et al. 1994) through a running service, against statsmodels on the pooled rows.</summary>
[Long]
public sealed class ClinicalStudyTests(ITestOutputHelper log) : FolderTests
{
    /// <summary>In the order of reference.json.</summary>
    private const string Plan = """
        task: study
        purpose: Hormone therapy in GBSG2
        sites: [north, east, south]
        questions:
          baseline: {task: table-one, by: therapy, columns: [age, size, nodes, progrec, estrec, menopause, grade]}
          crude: {task: regression, formula: event ~ therapy + age + grade + nodes}
          progesterone: {task: regression, formula: event ~ therapy + age + grade + nodes + np.log(progrec + 1)}
          estrogen: {task: regression, formula: event ~ therapy + size + np.log(estrec + 1)}
          older: {task: regression, formula: event ~ therapy + nodes, where: age >= 55}
          interaction: {task: regression, formula: event ~ therapy * menopause + nodes}
          rates: {task: regression, formula: event ~ therapy + grade + offset(log(time / 365.25)), family: poisson}
          curves: {task: survival, formula: "Surv(time, event) ~ therapy", step: 365/12}
          log_rank: {task: survival, formula: "Surv(time, event) ~ therapy"}
          adjusted: {task: cox, formula: &cox "Surv(time, event) ~ therapy + age + grade + nodes + np.log(progrec + 1)"}
          with_west: {task: cox, formula: *cox, sites: [north, east, south, west]}
        """;

    private static readonly string[] Sites = ["north", "east", "south", "west"];

    private string[] _access = [];

    [DataFact("study")]
    public async Task Service_ElevenQuestionsAsOnePlan_GivesThePooledAnswersAfterOneApprovalEach()
    {
        foreach (string site in Sites)
        {
            string table = Folder.Write($"{site}.csv", Shared($"{site}.csv"));
            string[] merge = site == Sites[0] ? [] : ["--with", Folder["schema.json"]];
            await ConsoleRun.InvokeAsync(["data", "describe", table, "--out", Folder["schema.json"], .. merge]).SucceededAsync();
        }

        string token = Bad.Secret(Folder, new string('t', 40));
        using var server = Demofl.Start("server --service --json --port 0 --folder", [Folder["service"], "--admin-token-file", token]);
        _access = ["--server", (await server.EventAsync("listening")).Text("address"), "--token-file", token];
        using RunningProgram north = Node("north"),
            east = Node("east"),
            south = Node("south"),
            west = Node("west");
        string plan = Folder.Write("plan.yaml", $"schema: '{Folder["schema.json"]}'\n{Plan}");

        var analyst = ConsoleRun.InvokeAsync(["job", "submit", plan, "--wait", "--json", .. _access]);
        foreach (var (site, node) in Sites.Zip([north, east, south, west]))
        {
            await ApproveAsync(site, node);
        }

        var answers = JsonNode.Parse(await analyst.WaitAsync(11 * Started.Patience).SucceededAsync())!["result"]!["questions"]!.AsObject();
        Assert.Equal(11, answers.Count);
        foreach (var (answer, (name, expected)) in answers.Zip(JsonNode.Parse(Shared("reference.json"))!.AsObject()))
        {
            Action<JsonNode, JsonNode> check = name.Split(' ')[0] switch
            {
                "1" => CheckTable,
                "8" => CheckCurves,
                "9" => CheckLogRank,
                _ => CheckModel,
            };
            check(expected!, answer.Value!);
        }
    }

    private static string Shared(string file) => File.ReadAllText(Path.Combine(DataFactAttribute.PathOf("study"), file));

    private static IEnumerable<Dictionary<string, JsonNode?>> RowsOf(JsonNode result, string name)
    {
        var table = result["tables"]!.AsArray().Single(t => $"{t!["name"]}" == name)!;
        Assert.NotEmpty(table["rows"]!.AsArray());
        return table["rows"]!
            .AsArray()
            .Select(row => table["columns"]!.AsArray().Zip(row!.AsArray()).ToDictionary(c => $"{c.First}", c => c.Second));
    }

    private static void Near(JsonNode? expected, JsonNode? actual, double tolerance = 1e-6) =>
        Assert.Equal((double)expected!, (double)actual!, tolerance);

    private static void CheckTable(JsonNode expected, JsonNode result)
    {
        Assert.Empty(result["warnings"]!.AsArray());
        foreach (var row in RowsOf(result, "numbers").Where(row => $"{row["group"]}" != "Overall"))
        {
            var group = expected[$"{row["variable"]}"]![$"{row["group"]}"]!;
            Assert.All(["n", "mean", "sd"], column => Near(group[column], row[column]));
            Assert.All(["q1", "median", "q3"], (column, i) => Near(group["quantiles"]![i], row[column], (double)row["grid step"]!));
        }

        Assert.All(RowsOf(result, "categories").Where(row => $"{row["group"]}" != "Overall"), row =>
            Near(expected[$"{row["variable"]}"]!["counts"]![$"{row["group"]}"]![$"{row["category"]}"], row["n"])
        );
        Assert.All(RowsOf(result, "tests"), row => Near(expected[$"{row["variable"]}"]!.AsObject().Last().Value, row["p"]));
    }

    private static void CheckCurves(JsonNode expected, JsonNode result)
    {
        foreach (var (arm, day) in expected.AsObject().SelectMany(arm => arm.Value!.AsObject(), (arm, day) => (arm.Key, day)))
        {
            var row = RowsOf(result, "survival").Single(row => $"{row["group"]} {row["time"]}" == $"{arm} {day.Key}");
            Near(day.Value!["survival"], row["survival"], 0.002);
            Near(day.Value["standardError"], row["std. error"], 1e-4);
            Near(day.Value["atRisk"], row["at risk"]);
        }
    }

    private static void CheckLogRank(JsonNode expected, JsonNode result) =>
        Near(expected["chiSquared"], RowsOf(result, "tests").Single()["statistic"]);

    private static void CheckModel(JsonNode expected, JsonNode result)
    {
        Assert.All(["rows", expected["events"] is null ? "deviance" : "events"], field => Near(expected[field], result[field]));
        foreach (var (name, term) in expected["terms"]!.AsObject())
        {
            var row = RowsOf(result, "coefficients").Single(row => $"{row["term"]}" == name);
            Assert.All(["coefficient", "std. error", "p"], (column, i) => Near(term![i], row[column]));
        }
    }

    private RunningProgram Node(string site) =>
        Demofl.Start($"node --json --stay --name {site} --data", [Folder[$"{site}.csv"], "--keys", Folder["keys"], .. _access[..2]]);

    private async Task ApproveAsync(string site, RunningProgram node)
    {
        await node.ErrorLineAsync(line => line.Contains("waits for approval", StringComparison.Ordinal));
        var request = Assert.Single(Datasets.TableOf(Folder[$"{site}.csv"], DatasetLimits.None).Approvals.All);
        log.WriteLine(string.Join('\n', [$"{site}: {request.Ask.Title}", .. request.Ask.Details]));
        Assert.Equal(site == "west", request.Ask.Details.Any(line => line.Contains("by your site alone", StringComparison.Ordinal)));
        await ConsoleRun.InvokeAsync(["approve", request.Ask.Id, "--table", Folder[$"{site}.csv"]]).SucceededAsync();
    }
}
