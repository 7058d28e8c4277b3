using System.Diagnostics;
using DemoFl.Cli.Tests.Errors;
using Xunit.Abstractions;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>The trial GBSG2 (Schumacher et al. 1994) through a running service, against statsmodels on the pooled rows.</summary>
[Collection(nameof(ConsoleCollection))]
public sealed class ClinicalStudyTests(ITestOutputHelper log) : FolderTests
{
    private const string Cox = "cox|--formula|Surv(time, event) ~ therapy + age + grade + nodes + np.log(progrec + 1)";
    private const string Curves = "survival|--formula|Surv(time, event) ~ therapy";
    private const string Glm = "regression|--formula|event ~ therapy";

    private static readonly string[] Sites = ["north", "east", "south", "west"];

    /// <summary>In the order of reference.json.</summary>
    private static readonly string[] Questions =
    [
        "table-one|--by|therapy|--columns|age,size,nodes,progrec,estrec,menopause,grade",
        $"{Glm} + age + grade + nodes",
        $"{Glm} + age + grade + nodes + np.log(progrec + 1)",
        $"{Glm} + size + np.log(estrec + 1)",
        $"{Glm} + nodes|--where|age >= 55",
        $"{Glm} * menopause + nodes",
        $"{Glm} + grade + offset(log(time / 365.25))|--family|poisson",
        $"{Curves}|--step|365/12",
        Curves,
        Cox,
        $"{Cox}|--set|sites={string.Join(',', Sites)}",
    ];

    private string[] _access = [];
    private int _jobs;

    [DataFact("study")]
    public async Task Service_ElevenQuestionsAndAStrictCohort_GivesThePooledAnswers()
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
        Folder.Write("policy.yaml", "level: audited\nsubjects: [table-one, regression, survival, cox]");
        using Demofl north = Node("north"),
            east = Node("east"),
            south = Node("south"),
            west = Node("west");
        string common = $"schema: '{Folder["schema.json"]}'\nsites: [north, east, south]\n";

        foreach (var (question, (name, expected)) in Questions.Zip(JsonNode.Parse(Shared("reference.json"))!.AsObject()))
        {
            Action<JsonNode, JsonNode> check = name.Split(' ')[0] switch
            {
                "1" => CheckTable,
                "8" => CheckCurves,
                "9" => CheckLogRank,
                _ => CheckModel,
            };
            check(expected!, await AskAsync(question, Folder.Write("study.yaml", $"{common}level: audited")));
        }

        await CheckStrictAsync(common);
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

    private async Task CheckStrictAsync(string common)
    {
        string cohort = Folder.Write(
            "cohort.yaml",
            common
                + """
                derive: [p = log(progrec + 1), e = log(estrec + 1), years = log(time / 365.25)]
                complete: [therapy, age, menopause, size, grade, nodes, progrec, estrec, time, event]
                """
        );
        var (exitCode, output, error) = await RunAsync(Cox, cohort);
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Matches("failed: [a-z, ]+ refused: at level strict its owner must approve", output + error);
        foreach (string site in Sites)
        {
            await ConsoleRun.InvokeAsync(["privacy", "cohort", Folder[$"{site}.csv"], "--approve", cohort]).SucceededAsync();
        }

        int complete = Sites[..3].Sum(site => File.ReadLines(Folder[$"{site}.csv"]).Skip(1).Count(line => !line.Split(',').Contains("")));
        foreach (int number in (int[])[1, 2, 3, 4, 6, 7, 9, 10])
        {
            var result = await AskAsync(Questions[number - 1], cohort);
            Assert.Equal(("strict", complete), ((string?)result["level"], (int)result["rows"]!));
        }
    }

    private Demofl Node(string site) =>
        Demofl.Start(
            $"node --json --stay --name {site} --data",
            [Folder[$"{site}.csv"], "--policy", Folder["policy.yaml"], "--keys", Folder["keys"], .. _access[..2]]
        );

    private Task<(int ExitCode, string Output, string Error)> RunAsync(string question, string cohort)
    {
        _jobs++;
        return ConsoleRun.InvokeAsync(["stats", .. question.Split('|'), "--cohort", cohort, .. _access]).WaitAsync(Started.Patience);
    }

    private async Task<JsonNode> AskAsync(string question, string cohort)
    {
        var watch = Stopwatch.StartNew();
        string text = await RunAsync(question, cohort).SucceededAsync();
        log.WriteLine($"Answered in {watch.Elapsed.TotalSeconds:0.0} s: {text}");
        return JsonNode.Parse(await ConsoleRun.InvokeAsync(["job", "show", $"{_jobs}", "--json", .. _access]).SucceededAsync())!["result"]!;
    }
}
