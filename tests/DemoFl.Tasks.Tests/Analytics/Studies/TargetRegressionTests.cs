using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>
/// A regression without a formula has the job text, results and disclosure logs of release 3. That release's engine wrote the files in
/// the folder Release3, so they are never regenerated.
/// </summary>
[Slow]
public sealed class TargetRegressionTests : InMemoryFolderTests
{
    /// <summary>The second question lacks two rows of the first. At level strict, their site therefore drops more at random.</summary>
    private static readonly string[] Columns = ["far,job,flat", "far,job,dose,seen"];

    public static TheoryData<string, string> Cases
    {
        get
        {
            var cases = new TheoryData<string, string>();
            foreach (string family in (string[])["gaussian", "binomial", "poisson"])
            {
                foreach (string level in (string[])["auto", "strict", "audited"])
                {
                    cases.Add(family, level);
                }
            }

            return cases;
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Ask_TwoQuestions_AnswersAndLogsAsRelease3(string family, string level)
    {
        var sites = SitesOf(family);
        foreach (string columns in Columns)
        {
            var expected = Expected($"{family} {level} {columns}");
            var actual = await OutcomeAsync(sites, JobOf(family, level, columns));
            if (level == "audited")
            {
                // One more round looks at the incomplete rows.
                actual["rounds"] = (int)actual["rounds"]! - 1;
            }
            else
            {
                // Release 3 lacked the linear test, which takes two rounds and more where a site has an isolated row.
                Assert.True((int)actual["rounds"]! >= (int)expected["rounds"]! + 2);
                actual["rounds"] = (int)expected["rounds"]!;
            }

            expected["result"]![SitesWithRows.Field] = JsonNode.Parse("3");
            AssertSame(expected, actual);
        }
    }

    /// <summary>The states are those before the recount, the second dry run and the third iteration, and the last.</summary>
    [Fact]
    public async Task Resume_AStoredRunOfRelease3_IsRefusedWithTheRemedy()
    {
        var sites = SitesOf("binomial");
        string[] states = File.ReadAllLines(PathOf("states.jsonl"));
        Assert.Equal(4, states.Length);
        foreach (string state in states)
        {
            var resumed = sites.AskAsync(JobOf("binomial", "auto", Columns[0]), stored: new(Encoding.UTF8.GetBytes(state)));
            var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => resumed);
            Assert.Contains("job retry", refusal.Message, StringComparison.Ordinal);
            Assert.Contains("`result.*`", refusal.Message, StringComparison.Ordinal);
        }
    }

    /// <summary>The first cross products are two-way tables, which may have small cells. The state is stored and sent to every party.</summary>
    [Theory]
    [InlineData("far,job,seen")]
    [InlineData("far,job,dose")]
    public async Task Ask_InAnyIteration_KeepsNoCrossProducts(string columns)
    {
        var sites = SitesOf("gaussian");
        await sites.AskAsync(JobOf("gaussian", "audited", columns));

        // The very last product is a standardised column's square, which equals the number of rows.
        double[] products = new StudyRound.Reals(0, _ => null).Decode(sites.Seen[^1].Sum)[^3..^1];
        double[] stored = [.. StudyState.In(sites.Seen[^1].State.Content).Sums.SelectMany(sums => sums)];
        Assert.NotEmpty(products.Except([0]));
        Assert.Empty(products.Except([0]).Intersect(stored));
    }

    [Theory]
    [InlineData("1000000900,cook,1,1,2020-01-01,1000000", "dominates")]
    [InlineData("1000000001,cook,1,1,2020-01-01,-1", "negative values")]
    public async Task Ask_WithAnUnusableCount_IsRefused(string row, string reason)
    {
        var sites = SitesOf("poisson");
        sites.Rows[1].Add(row);
        Assert.Contains(reason, await sites.RefusalAsync(JobOf("poisson", "audited", "far")), StringComparison.Ordinal);
    }

    /// <summary>Forged coefficients could concentrate the weight on one row, so its site withholds the sums.</summary>
    [Fact]
    public async Task Step_AtCoefficientsThatLeaveOneRow_IsNotAnswered()
    {
        var sites = SitesOf("poisson");
        sites.Rows[1].Add("1000000100,cook,1,1,2020-01-01,5");
        int forgedRound = 0;
        sites.Tamper = ForgeFirstIterate;

        await sites.AskAsync(JobOf("poisson", "audited", "far"));

        // The first word of a sum flags that a site has withheld its values.
        Assert.Equal(0, sites.Seen[forgedRound].Sum[0]);
        Assert.NotEqual(0, sites.Seen[forgedRound + 1].Sum[0]);

        // An iterate has four figures, the two coefficients, and the two that were last accepted.
        SubjectState ForgeFirstIterate(SubjectState state)
        {
            var stored = StudyState.In(state.Content);
            if (forgedRound > 0 || stored.Sums is not [.., { Length: 8 } iterate])
            {
                return state;
            }

            forgedRound = sites.Seen.Count;
            iterate[4] = -40;
            iterate[5] = 10;
            return stored.ToState();
        }
    }

    [Fact]
    public async Task Ask_WithOverdispersedCounts_Warns()
    {
        var sites = SitesOf("poisson");
        sites.Rows[1].AddRange(Enumerable.Range(0, 60).Select(far => $"{1_000_000_000 + far},cook,1,1,2020-01-01,40"));

        var result = await sites.AskAsync(JobOf("poisson", "audited", "far"));

        Assert.StartsWith("Overdispersion", Assert.Single(result.Diagnostics.WarningTexts()), StringComparison.Ordinal);
    }

    private static string PathOf(string file) =>
        Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Analytics", "Studies", "Release3", file);

    private static JsonNode Expected(string question) => JsonNode.Parse(File.ReadAllText(PathOf("outcomes.json")))![question]!;

    private static string JobOf(string family, string level, string columns) =>
        $"regression family={family} columns={columns}{(level == "auto" ? "" : $" level={level}")}";

    private static async Task<JsonObject> OutcomeAsync(Hospitals sites, string job)
    {
        var result = await sites.AskAsync(job);
        string text = result.ToText();
        foreach (var warning in result.Diagnostics)
        {
            // Release 3 printed no codes.
            text = text.Replace(warning.ToString(), $"WARNING: {warning.Text}", StringComparison.Ordinal);
        }

        return new JsonObject
        {
            ["job"] = $"{Hash256.Of(Encoding.UTF8.GetBytes(JobFactory.Make(sites.ValuesOf(job)).Text))}",
            ["rounds"] = sites.Seen.Count,
            ["result"] = result.Details,
            ["text"] = text.ReplaceLineEndings("\n").Replace($"{SiteStrata.Unadjusted}\n", "", StringComparison.Ordinal),
            ["logs"] = string.Join(' ', sites.Rows.Select((_, site) => DigestOfLog(sites, site))),
        };
    }

    /// <summary>Covers every entry of both logs, without their random nonces and times, and the checksums that release 3 lacked.</summary>
    private static string DigestOfLog(Hospitals sites, int site)
    {
        using var bytes = new MemoryStream();
        var log = DisclosureLogFile.Read(sites.SourceOf(site).Book) with { Signer = [], Marks = [] };
        foreach (var sketch in log.Answers.Concat(log.Samples).SelectMany(entry => entry.Columns.Values))
        {
            sketch.Checksum = null;
        }

        bytes.Write(StoredLogs.AsVersion1(log));
        foreach (var question in sites.QuestionsAt(site))
        {
            string json = JsonSerializer.Serialize(question with { Time = default }, QuestionLogJson.Default.LoggedQuestion);
            bytes.Write(Encoding.UTF8.GetBytes(Regex.Replace(json, @",""checksum"":(\d+|null)", "", RegexOptions.IgnoreCase)));
        }

        return Convert.ToHexStringLower(SHA256.HashData(bytes.ToArray()))[..16];
    }

    private static void AssertSame(JsonNode? expected, JsonNode? actual)
    {
        if (expected is JsonObject fields)
        {
            Assert.Equal(fields.Select(field => field.Key), actual!.AsObject().Select(field => field.Key));
            fields.ToList().ForEach(field => AssertSame(field.Value, actual[field.Key]));
        }
        else if (expected is JsonArray items)
        {
            Assert.Equal(items.Count, actual!.AsArray().Count);
            items.Zip(actual.AsArray()).ToList().ForEach(pair => AssertSame(pair.First, pair.Second));
        }
        else if (expected?.GetValueKind() == JsonValueKind.Number)
        {
            Assert.Equal((double)expected, (double)JsonNode.Parse(actual!.ToJsonString())!, 1e-9 * Math.Abs((double)expected));
        }
        else
        {
            Assert.Equal(expected?.ToString(), actual?.ToString());
        }
    }

    /// <summary>
    /// Three sites whose logs have fixed keys, and so fixed noise. The column far is narrow and far from zero, job has gaps and a rare and
    /// an empty category, flat differs in one row per site, dose lacks two values, and seen is a date.
    /// </summary>
    private Hospitals SitesOf(string family)
    {
        string schema = $$"""
            {"target": "y", "fields": [
              {"name": "far", "type": "number"},
              {"name": "job", "type": "string", "categories": ["mayor", "clerk", "nurse", "cook", "king"]},
              {"name": "flat", "type": "number"}, {"name": "dose", "type": "integer"},
              {"name": "seen", "type": "date", "parts": ["weekday", "day"]},
              {"name": "y", "type": "{{(family == "binomial" ? "boolean" : "number")}}"}]}
            """;
        var random = new Random(11);
        string[] jobs = ["clerk", "nurse", "cook"];
        var sites = new Hospitals(Folder, schema, [.. Enumerable.Range(0, 3).Select(TableOf)]);
        for (int site = 0; site < sites.Rows.Count; site++)
        {
            using var file = File.Create(sites.SourceOf(site).Book);
            (DisclosureLogFile.Create() with { Key = SHA256.HashData([(byte)site]) }).Write(file);
        }

        return sites;

        string[] TableOf(int site) => ["far,job,flat,dose,seen,y", .. Enumerable.Range(0, 200).Select(row => RowOf(site, row))];

        string RowOf(int site, int row)
        {
            int far = random.Next(60);
            int dose = random.Next(9);
            var seen = new DateOnly(2020, 1, 1).AddDays(random.Next(4) + (7 * random.Next(50)));
            int y = (far + (9 * (row % 3)) + (3 * dose) + random.Next(90)) / 20;
            string usualJob = row % 13 == 12 ? "" : jobs[row % 3];
            string job = row == 5 ? "mayor" : usualJob;
            string label = y > 4 ? "true" : "false";
            string target = family == "binomial" ? label : $"{y}";
            return $"{1_000_000_000 + far},{job},{(row == 7 ? 8 : 1)},{(site == 0 && row < 2 ? "" : dose)},{seen:yyyy-MM-dd},{target}";
        }
    }
}
