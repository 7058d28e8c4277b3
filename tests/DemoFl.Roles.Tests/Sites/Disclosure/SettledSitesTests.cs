using System.Text.Json.Nodes;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Jobs;
using static DemoFl.Sites.Tests.Disclosure.StrictOwners;

namespace DemoFl.Sites.Tests.Disclosure;

/// <summary>Jobs with <c>settle-after</c> on a service. The site far has no node.</summary>
[Slow]
public sealed class SettledSitesTests : FolderTests
{
    private const string Five = Four + ",far";
    private const string Settles = "settle-after=1s";

    [Theory]
    [InlineData("Question", "task=table-one", "columns=age,dose")]
    [InlineData("Plan")]
    [InlineData("Functions")]
    public async Task Run_ASmallAndAnAbsentSite_EqualsTheJobOfTheOthersAndNamesBoth(string name, params string[] keys)
    {
        var kind = Enum.Parse<JobKind>(name);
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings());
        consortium.Keep("west", 9);

        Assert.True(await consortium.RunAsync(kind, Five, _ => true, [Settles, .. keys]), consortium.Reason);

        var settled = consortium.Result;
        double total = consortium.Total;
        Assert.Equal(["far away", "west tooSmall"], settled["sitesNotAsked"]!.AsArray().Select(site => $"{site!["name"]} {site["cause"]}"));
        Assert.Equal(["far", "west"], LeftOutIn(settled));
        Assert.DoesNotContain("members-absent", settled.ToJsonString(), StringComparison.Ordinal);
        Assert.All(consortium.Answered, answered => Assert.Equal(3, answered.Sites.Length));

        // The settled set is a known one, whether a job names it or settles on it again.
        Assert.True(
            await consortium.RunAsync(kind, Five, request => !IsAboutSites(request) || kind == JobKind.Functions, [Settles, .. keys])
        );
        Assert.True(await consortium.RunAsync(kind, Three, request => !IsAboutSites(request), keys), consortium.Reason);
        Assert.Equal(consortium.Result["tables"]!.ToJsonString(), settled["tables"]!.ToJsonString());
        Assert.Equal(consortium.Total, total);
    }

    [Theory]
    [InlineData("Question", true)]
    [InlineData("Plan", true)]
    [InlineData("Plan", false)]
    [InlineData("Functions", true)]
    public async Task Run_SettlesWithoutASiteOfAnEarlierJob_HasNoSumUntilTheOwnersApproveThatSet(string name, bool hasRoster)
    {
        var kind = Enum.Parse<JobKind>(name);
        await using var consortium = await StartAsync(seed: 2, hasRoster, new CodeSettings());
        Assert.True(await consortium.RunAsync(kind, Four, _ => true, Settles), consortium.Reason);
        Assert.Empty(LeftOutIn(consortium.Result));
        consortium.Keep("west", 9);
        bool isAsked = false;

        Assert.False(await consortium.RunAsync(kind, Four, UnlessAboutSites, Settles));

        Assert.True(isAsked, consortium.Reason);
        Assert.All(consortium.Answered, answered => Assert.Equal(4, answered.Sites.Length));

        bool UnlessAboutSites(Ask request)
        {
            isAsked |= IsAboutSites(request);
            return !IsAboutSites(request);
        }
    }

    [Theory]
    [InlineData("Question")]
    [InlineData("Question", "task=table-one")]
    [InlineData("Functions")]
    public async Task Run_TooFewSitesWouldRemain_FailsWithoutASum(string name, params string[] keys)
    {
        await using var consortium = await StartAsync(seed: 3, hasRoster: true, new CodeSettings());
        consortium.Keep("west", 9);
        consortium.Keep("east", 9);

        Assert.False(await consortium.RunAsync(Enum.Parse<JobKind>(name), Four, _ => true, [Settles, .. keys]));

        Assert.Contains("at east, west, and the other 2 sites are fewer than k-min = 3", consortium.Reason, StringComparison.Ordinal);
        Assert.Empty(consortium.Answered);
    }

    [Fact]
    public async Task Run_ASiteWithExactlyMinRowsAndAnEmptyCohort_Stays()
    {
        await using var consortium = await StartAsync(seed: 4, hasRoster: true, new CodeSettings());
        consortium.Keep("west", 10);

        Assert.True(await consortium.RunAsync(JobKind.Plan, Four, _ => true, Settles, "where=age > 70"), consortium.Reason);

        Assert.Equal(4, consortium.Result["sitesAsked"]!.AsArray().Count);
    }

    [Fact]
    public async Task Run_AnOwnerHasYetToDecide_IsAwaitedBeyondSettleAfter()
    {
        await using var consortium = await StartAsync(seed: 5, hasRoster: true, new CodeSettings());
        consortium.Absent = "west";

        Assert.False(await consortium.RunAsync(JobKind.Plan, Five, _ => true, Settles, "gather-deadline=5s"));

        Assert.Contains("west (it waits for its owner's approval", consortium.Reason, StringComparison.Ordinal);
        Assert.Empty(consortium.Answered);
    }

    [Fact]
    public async Task Run_AQuestionOfAPlanLosesTooManySites_FailsAlone()
    {
        await using var consortium = await StartAsync(seed: 6, hasRoster: true, new CodeSettings());
        const string Questions = """questions={"few":{"task":"table-one","sites":"north,east,far"},"all":{"task":"table-one"}}""";

        Assert.True(await consortium.RunAsync(JobKind.Plan, Five, _ => true, Settles, Questions), consortium.Reason);

        var questions = consortium.Result["questions"]!;
        Assert.Equal("only 2 of its sites take part in the job, and k-min is 3", $"{questions["few"]!["failure"]}");
        Assert.Null(questions["all"]!["failure"]);
    }

    [Theory]
    [InlineData("task=training sites=a,b,c,d", "applies only to studies")]
    [InlineData("task=statistics sites=a,b,c,d epsilon=1", "applies only to studies")]
    [InlineData("task=statistics sites=all parties=4", "sites is all")]
    [InlineData("task=statistics sites=a,b,c,d,e parties=4", "parties is below")]
    [InlineData("task=statistics sites=a,b,c", "none of the 3 parties can be missing")]
    [InlineData("task=functions sites=a,b,c,d released=f", "released functions")]
    [InlineData("task=statistics sites=a,b,c,d gather-deadline=1s", "fail at its gather-deadline")]
    [InlineData("task=statistics sites=a,b,c,d settle-after=soon", "1s to")]
    public void Read_AJobThatCannotSettle_IsRefused(string keys, string reason)
    {
        Folder.Write("schema.json", """{"fields": [{"name": "age", "type": "number", "constraints": {"minimum": 0, "maximum": 99}}]}""");

        var refusal = Assert.Throws<SettingsException>(() =>
            JobFile.Read(null, [$"schema={Folder["schema.json"]}", Settles, .. keys.Split(' ')])
        );

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static bool IsAboutSites(Ask request) => request.Kind == AskKind.Sites || JobPairTests.TellsOfSites(request);

    private static string[] LeftOutIn(JsonNode result)
    {
        var warnings = result["diagnostics"]?.AsArray().Where(found => $"{found!["code"]}" == "site-left-out") ?? [];
        return [.. warnings.Select(found => $"{found!["subject"]}")];
    }
}
