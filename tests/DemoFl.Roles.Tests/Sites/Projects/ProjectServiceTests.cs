using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;
using DemoFl.Consent;
using DemoFl.Hosting;
using DemoFl.Privacy;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>Projects on a real service, whose owners decide only where a test says so.</summary>
[Slow]
public sealed class ProjectServiceTests
{
    private static readonly string[] Doses = ["task=table-one", "columns=dose"];
    private static readonly string[] Training = ["model=linear", "solver=sgd", "evaluate=false"];

    [Fact]
    public async Task Project_WhoseSchemaExcludesAColumn_TrainsAModelAndTrees()
    {
        await using var service = await TrialProject.StartAsync();
        string schema = File.ReadAllText(service.Folder["schema.json"]);
        service.Folder.Write("schema.json", schema.Replace("\"dose\",", "\"dose\", \"exclude\": true,", StringComparison.Ordinal));
        await service.ApproveAsync("work=training");

        await service.AskAsync("model=linear");
        await service.AskAsync("task=trees", "max-depth=2", "held-out=0", "rounds=1");
    }

    [Fact]
    public async Task Project_ApprovedOnce_RunsStudiesTrainingAndFunctionsOnItsCohort()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=studies,training,functions", "where=age >= 40", "risk=medium");
        int[] ages = [.. service.Sites.SelectMany(TrialProject.AgesAt).Where(age => age >= 40)];

        Assert.Contains($"{ages.Length}", await service.AskAsync(Doses), StringComparison.Ordinal);
        string ofSubgroup = await service.AskAsync("task=regression", "formula=died ~ log(dose)", "where=age < 70 | dose < 0");
        Assert.Contains($"{ages.Count(age => age < 70)}", ofSubgroup, StringComparison.Ordinal);
        await service.AskAsync([.. Training, "rounds=2"]);
        await service.AskAsync("task=trees", "rounds=1", "max-depth=1", "evaluate=false");
        for (int job = 0; job < 2; job++)
        {
            await using var session = await service.OpenAsync();
            Assert.Equal(ages.Sum() + (job * ages.Length), await service.CallAsync(session, shift: job));
        }

        Assert.All(service.Sites, site => Assert.Equal(AskKind.Project, Assert.Single(service.RequestsAt(site)).Ask.Kind));
        await service.UntilStandingAsync("north", standing => standing["remaining"] is { } left && (int)left["calls"]! == 998);
        var used = (await NodeProjectCommand.Create().FactsAsync("--state", service.Folder["north"]))["projects"]![0]!["used"]!;
        Assert.Equal((2, 2, 2), ((int)used["questions"]!, (int)used["calls"]!, (int)used["numbers"]!));
        Assert.InRange((int)used["rounds"]!, 4, 20);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Question_IsolatesAPerson_WaitsForThatOwnerWhileOthersRun(bool approves)
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.AskAsync(Doses);
        await service.AskAsync([.. Doses, "where=age < 55"]);

        uint job = await service.SubmitAsync([.. Doses, "where=age > 55"]);
        string wait = await service.UntilWaitingAsync(job, "north (it waits for its owner's approval of this question");
        Assert.Contains("'table-one dose; where age < 55'", wait, StringComparison.Ordinal);
        await service.AskAsync("task=table-one", "columns=died");

        var request = Assert.Single(service.Pending);
        Assert.Equal(Risk.High, request.Text.Risk);
        request.Decide(approves ? RequestState.Approved : RequestState.Denied);
        await (approves ? service.ResultAsync(job) : service.FailureAsync(job, "its owner has denied the question"));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(3)]
    public async Task Question_LeavesOutAFewAtEachSite_WaitsOnlyIfTheyAreFewTogether(int lacking)
    {
        await using var service = await TrialProject.StartAsync();
        foreach (string path in service.Sites.Select(site => service.Folder[$"{site}.csv"]))
        {
            File.AppendAllLines(path, Enumerable.Range(1, lacking).Select(dose => $"40,{dose},"));
        }

        await service.ApproveAsync();
        await service.AskAsync(Doses);

        uint job = await service.SubmitAsync([.. Doses, "by=died"]);
        if (lacking == 3)
        {
            await service.UntilWaitingAsync(job, "it waits for its owner's approval");
            await ApproveUntilAnsweredAsync(service, job);
        }

        await service.ResultAsync(job);
        Assert.All(service.Sites, site => Assert.Equal(lacking == 3 ? 2 : 1, service.RequestsAt(site).Length));
    }

    [Fact]
    public async Task Question_SiteAsksItsOwnerAfterAnotherHasLeftTheRound_FailsAtHerDenial()
    {
        await using var service = await TrialProject.StartAsync();
        var young = TrialProject.AgesAt("south").Select((age, row) => $"{Math.Min(age, 68)},{row},no");
        File.WriteAllLines(service.Folder["south.csv"], ["age,dose,died", .. young]);
        await service.ApproveAsync();
        await service.EndOfAsync(job: 1);
        FileStream? held = null;
        service.Observe = DelayNorth;

        uint job = await service.SubmitAsync([.. Doses, "where=age > 70"]);
        await service.UntilWaitingAsync(job, "east, north (it waits for its owner's approval: because few sites have a group");
        service.RequestsAt("north").Single(request => request.IsPending).Decide(RequestState.Denied);

        await service.FailureAsync(job, "north (refused: its owner has denied the question");
        var (log, _) = await NodeLogCommand.Create().RunAsync("--name", "north", "--state", service.Folder["north"]);
        Assert.Contains("told: its owner has denied the question", log, StringComparison.Ordinal);
        Assert.DoesNotContain("reading its dataset", log, StringComparison.Ordinal);

        // The fourth round finds the subgroup. The lock then keeps north from filing its request until the fifth is aborted.
        void DelayNorth(string node, NodeEvent happened)
        {
            if (node == "north" && happened is NodeEvent.RoundEnded { Round.Value: var round })
            {
                held?.Dispose();
                held = round == 4 ? OwnerBook.AcquireLock(service.RequestsAt(node)[0].Place.Folder) : null;
            }
        }
    }

    [Fact]
    public async Task Question_AsksForFiguresBySite_WaitsForEveryOwnersConsent()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();

        uint job = await service.SubmitAsync([.. Doses, "by-site=true"]);
        await service.UntilWaitingAsync(job, "east, north, south (it waits for its owner's approval of its own figures)");
        Array.ForEach(service.Pending, request => request.Approve());
        Assert.Contains("By site", await service.ResultAsync(job), StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Table_OnePatientCorrected_TheNextQuestionWaitsEvenOnOtherColumns(bool keepsDate)
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.AskAsync("task=table-one", "columns=age");
        var written = File.GetLastWriteTimeUtc(service.Folder["north.csv"]);
        service.CorrectOnePatient();
        if (keepsDate)
        {
            File.SetLastWriteTimeUtc(service.Folder["north.csv"], written);
        }

        uint job = await service.SubmitAsync("task=table-one", "columns=age", "where=age > 50");
        await service.UntilWaitingAsync(job, "north (it waits for its owner's approval");
        var request = Assert.Single(service.Pending);
        Assert.Contains("on a changed table", request.Ask.Title, StringComparison.Ordinal);
        Assert.Contains("as few as 1 person from", request.Ask.Summary!.Worst.Text, StringComparison.Ordinal);
        request.Approve();
        await service.ResultAsync(job);
    }

    [Fact]
    public async Task Table_OnePatientCorrectedAmongNewRowsOutsideTheCohort_TheNextQuestionWaits()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("where=age >= 40");
        await service.AskAsync("task=table-one", "columns=age");
        File.AppendAllLines(service.Folder["north.csv"], Enumerable.Range(1, 50).Select(dose => $"20,{dose},no"));
        service.CorrectOnePatient();

        uint job = await service.SubmitAsync("task=table-one", "columns=died");

        await service.UntilWaitingAsync(job, "north (it waits for its owner's approval");
        Assert.Contains("on a changed table", Assert.Single(service.Pending).Ask.Title, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Table_OnePatientCorrectedBeforeTheProjectsNextVersion_ItsFirstQuestionWaits()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.AskAsync("task=table-one", "columns=age");
        service.CorrectOnePatient();
        await service.ApproveAsync("max-questions=300");

        uint job = await service.SubmitAsync("task=table-one", "columns=died");

        await service.UntilWaitingAsync(job, "north (it waits for its owner's approval");
        Assert.Contains("on a changed table", Assert.Single(service.Pending).Ask.Title, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sites_OneFewerAtLevelAudited_TrainingStillWaits()
    {
        var policy = new OwnerPolicy { Levels = new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Audited } };
        await using var service = await TrialProject.StartAsync(sites: 4, policy);
        await service.ApproveAsync("min-sites=3", "work=training");
        await service.AskAsync([.. Training, "rounds=1"]);

        uint job = await service.SubmitAsync([.. Training, "rounds=1", "sites=east,north,south"]);

        await service.UntilWaitingAsync(job, "it waits for its owner's approval");
        Assert.Contains("changed set of 3 sites", service.Pending[0].Ask.Title, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Propose_ANewVersionIsWithdrawn_TheNameMeansTheEarlierOne()
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        await service.ProposeAsync("sites=east,north,south");
        await service.ProposeAsync("sites=east,north,south", "where=age > 40");

        await JobCommand.Create().RunAsync(["stop", "2", .. service.Connection]);
        await service.EndOfAsync(2);

        Assert.Equal(1, (await ProjectCommand.Create().FactsAsync(["show", "trial", .. service.Connection])).Number("number"));
        Assert.Equal(2, (await ProjectCommand.Create().FactsAsync(["show", "2", .. service.Connection])).Number("number"));
    }

    [Fact]
    public async Task Reading_AcceptedWithAProject_NeedsItsOwnApprovalOutside()
    {
        await using var service = await TrialProject.StartAsync(policy: new OwnerPolicy { Subjects = ["statistics", "study"] });
        string plain = service.Folder["schema.json"];
        string other = service.Folder["other.json"];
        const string Dose = "\"name\": \"dose\",";
        File.WriteAllText(other, File.ReadAllText(plain).Replace(Dose, $"{Dose} \"missingValues\": [\"9999\"],", StringComparison.Ordinal));
        await service.AskAsync("project=none", "task=statistics", "sites=any", $"schema={plain}");
        await service.ApproveAsync($"schema={other}");
        await service.AskAsync(Doses);

        uint outside = await service.SubmitAsync("project=none", "task=statistics", "sites=any", $"schema={other}");

        await service.FailureAsync(outside, "reading of a column needs approval");
    }

    [Fact]
    public async Task Trees_InAProjectWithoutACohort_RunUnasked()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=training");

        await service.AskAsync("task=trees", "rounds=1", "max-depth=1", "evaluate=false");

        Assert.All(service.Sites, site => Assert.Single(service.RequestsAt(site)));
    }

    [Fact]
    public async Task Functions_TheirFilterKeepsTooFewPersons_TheOwnersSeeTheJob()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=functions");
        await using var session = await service.OpenAsync("where=age == 55");

        await Polling.UntilAsync(() => service.Pending.Length == 3);

        Assert.All(service.Pending, request => Assert.Equal(AskKind.Job, request.Ask.Kind));
    }

    [Fact]
    public async Task Sites_OneFewerThanBefore_ASummaryWaitsInItsRoundAndGoesOn()
    {
        await using var service = await TrialProject.StartAsync(sites: 4);
        await service.ApproveAsync("min-sites=3");
        await service.AskAsync("task=statistics");
        await service.UntilStandingAsync("north", standing => (int?)standing["remaining"]?["questions"] == 199);

        uint job = await service.SubmitAsync("task=statistics", "sites=east,north,south");
        await service.UntilWaitingAsync(job, "it waits for its owner's approval");
        await service.AskAsync("task=table-one", "columns=died");
        await ApproveUntilAnsweredAsync(service, job);
    }

    [Fact]
    public async Task Sites_OneIsAway_JobsThatMaySettleGoOnWithoutAFurtherRequest()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("sites=east,north,south,west", "min-sites=3");

        Assert.Contains("settled without west", await service.AskAsync([.. Doses, "settle-after=1s"]), StringComparison.Ordinal);
        await service.AskAsync("task=table-one", "columns=age", "settle-after=1s");
        Assert.All(service.Sites, site => Assert.Single(service.RequestsAt(site)));
    }

    [Fact]
    public async Task Sites_OneIsAway_FunctionsThatMaySettleGoOnWithoutAFurtherRequest()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("sites=east,north,south,west", "min-sites=3", "work=functions");

        await using var session = await service.OpenAsync("settle-after=1s");

        Assert.Equal(service.Sites.SelectMany(TrialProject.AgesAt).Sum(), await service.CallAsync(session, shift: 0));
        Assert.All(service.Sites, site => Assert.Single(service.RequestsAt(site)));
    }

    [Fact]
    public async Task Sites_SettleWithoutOneOfAnEarlierAnswer_TheOwnersAreAskedFirst()
    {
        await using var service = await TrialProject.StartAsync(sites: 4);
        await service.ApproveAsync("min-sites=3");
        await service.AskAsync([.. Doses, "settle-after=1s"]);
        File.WriteAllLines(service.Folder["west.csv"], File.ReadAllLines(service.Folder["west.csv"])[..6]);

        uint job = await service.SubmitAsync([.. Doses, "settle-after=1s"]);

        await service.UntilWaitingAsync(job, "it waits for its owner's approval");
        Assert.StartsWith("Without west", service.Pending[0].Ask.Summary!.Also, StringComparison.Ordinal);
        await ApproveUntilAnsweredAsync(service, job);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Summary_OutsideAProjectNeedsAnOwner_WaitsOnlyIfItAsksTo(bool waits)
    {
        await using var service = await TrialProject.StartAsync(policy: new OwnerPolicy { Subjects = ["statistics"] });
        string schema = service.Folder["schema.json"];
        string[] keys = ["project=none", "task=statistics", "sites=any", $"schema={schema}", $"wait-for-owners={waits}"];
        await service.AskAsync(keys);
        service.CorrectOnePatient();

        uint job = await service.SubmitAsync(keys);
        if (waits)
        {
            await service.UntilWaitingAsync(job, "north (it waits for its owner's approval: a column of its dataset differs");
            await ApproveUntilAnsweredAsync(service, job);
        }
        else
        {
            Assert.Equal(JobState.Failed, (await service.EndOfAsync(job)).State);
        }
    }

    [Fact]
    public async Task Steward_NarrowsAndWidensAgain_JobsAndTheAnalystsViewFollow()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.StewardAsync("north", "--set", "columns=age,died", "--set", "max-questions=1");
        await service.UntilStandingAsync("north", standing =>
            standing["narrowed"]!.AsArray() is [var line] && $"{line}" == "columns: age, died"
        );

        await service.AskAsync("task=table-one", "columns=age");
        await service.FailureAsync(await service.SubmitAsync(Doses), "the project does not have the column 'dose' here");
        await service.StewardAsync("north", "--set", "columns=age,dose,died");
        await service.FailureAsync(await service.SubmitAsync(Doses), "the project's limit on questions leaves 0");
        await service.StewardAsync("north", "--set", "max-questions=2");
        await service.AskAsync(Doses);
        await Assert.ThrowsAsync<CliException>(() => service.StewardAsync("north", "--set", "max-questions=201"));
    }

    [Fact]
    public async Task Steward_RemovesAColumnThatHasAnswered_QuestionsOnOthersStillPass()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.AskAsync(Doses);
        await service.StewardAsync("north", "--set", "columns=age,died");

        await service.AskAsync("task=regression", "formula=died ~ age");

        Assert.Single(service.RequestsAt("north"));
    }

    [Fact]
    public async Task Steward_EndsTheProject_EndsItsRunningJobs()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=training,functions", "max-rounds=100000");
        await using var session = await service.OpenAsync();
        await service.CallAsync(session, shift: 0);
        uint training = await service.SubmitAsync([.. Training, "rounds=99000"]);
        await service.UntilStandingAsync("north", standing => (int?)standing["remaining"]?["rounds"] < 99_995);

        await service.StewardAsync("north", "--end");
        await service.FailureAsync(training, "its owner has ended the project");
        await Assert.ThrowsAsync<CliException>(() => service.CallAsync(session, shift: 1));
        await service.UntilStandingAsync("north", standing => (string?)standing["state"] == "ended");
    }

    [Fact]
    public async Task Functions_OwnerAcceptsNoFreeNumbers_TheJobAsksThatOwnerAlone()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("work=functions", "max-calls=1");
        await service.StewardAsync("north", "--set", "free-arguments=false");
        await using var session = await service.OpenAsync();
        var call = service.CallAsync(session, shift: 0);

        await service.UntilWaitingAsync(
            session.Job.Number,
            "2 of 3 parties joined; north (it waits for its owner's approval of job 2, because"
        );
        Assert.Equal(AskKind.Job, Assert.Single(service.Pending).Approve()!.Ask.Kind);
        await call;
        var refusal = await Assert.ThrowsAsync<CliException>(() => service.CallAsync(session, shift: 1));
        Assert.Contains("limit on calls leaves 0", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("task=table-one|columns=age|level=audited", "leave level out")]
    [InlineData("task=table-one|columns=age|sites=east,north,west", "its sites are east, north, south")]
    [InlineData("task=statistics", "use table-one")]
    [InlineData("model=linear|evaluate=false", "does not include training")]
    [InlineData("task=functions|released=rows", "allows no released rows")]
    public async Task Submit_OutsideTheTerms_IsRefusedAtOnce(string keys, string words)
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        await service.ProposeAsync("sites=east,north,south", "where=age > 40", "work=studies,functions");

        var refusal = await Assert.ThrowsAsync<CliException>(() => service.SubmitAsync(keys.Split('|')));
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "accepts no projects")]
    [InlineData(true, "max-project-days")]
    public async Task Policy_RulesTheProjectOut_NoOwnerIsAsked(bool acceptsShortOnes, string words)
    {
        await using var service = await TrialProject.StartAsync(policy: new() { Projects = acceptsShortOnes, MaxProjectDays = 400 });
        await service.ProposeAsync();

        await service.UntilStandingAsync("north", standing => $"{standing["reason"]}".Contains(words, StringComparison.Ordinal));
        Assert.Empty(service.RequestsAt("north"));
    }

    /// <summary>Clients take a wait for the promise that the job stays queued.</summary>
    [Fact]
    public async Task Question_RefusedForGood_FailsWithoutAnnouncingAWait()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await Task.WhenAll(service.Sites.Select(site => service.StewardAsync(site, "--set", "columns=age")));
        var lines = new List<string>();

        var job = await service.EndOfAsync(await service.SubmitAsync(Doses), lines.Add);

        Assert.Contains("does not have the column 'dose'", job.Reason, StringComparison.Ordinal);
        var waits = lines.Where(line => line.Contains("\"waiting\"", StringComparison.Ordinal));
        Assert.DoesNotContain(waits, line => line.Contains("refused: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Proposal_OneOwnerDenies_EndsOnceTheOthersHaveDecided()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ProposeAsync();
        await Polling.UntilAsync(() => service.Pending.Length == 3);

        service.Pending[0].Deny("Ask our board first.");
        await service.UntilWaitingAsync(1, "Ask our board first");
        Array.ForEach(service.Pending, request => request.Approve());
        await service.FailureAsync(1, "Ask our board first");
        await service.UntilStandingAsync("south", standing => (string?)standing["state"] == "approved");
    }

    [Fact]
    public async Task Propose_TheSameAgainAndThenWider_KeepsOneAndThenAddsAVersion()
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        const string Sites = "sites=east,north,south";
        int[] numbers =
        [
            (await service.ProposeAsync(Sites)).Number("number"),
            (await service.ProposeAsync(Sites)).Number("number"),
            (await service.ProposeAsync(Sites, "max-questions=300")).Number("number"),
        ];

        Assert.Equal([1, 1, 2], numbers);
        var newest = await ProjectCommand.Create().FactsAsync(["show", "trial", .. service.Connection]);
        Assert.Equal(300, (int)newest["limits"]!["questions"]!);
        Assert.Equal("age", (string?)newest["schema"]!["fields"]![0]!["name"]);
        Assert.Equal("offline", (string?)newest["standing"]![0]!["state"]);
    }

    [Fact]
    public async Task Propose_ASiteIsMisspelt_ShowsThatTheRosterLacksIt()
    {
        await using var service = await TrialProject.StartAsync(sites: 0);

        var project = await service.ProposeAsync("sites=east,north,wset");

        Assert.Contains("not in the roster", $"{project["standing"]![2]!["reason"]}", StringComparison.Ordinal);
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
