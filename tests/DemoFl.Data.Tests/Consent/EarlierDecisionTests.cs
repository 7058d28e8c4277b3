using System.Text.Json.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Consent.Tests;

/// <summary>Every stored form of releases 1 to 8 keeps its meaning. The texts are as release 8 wrote them.</summary>
public sealed class EarlierDecisionTests : FolderTests
{
    private const string JobId = "fac051103106d17ea411e8429ad75efe";
    private const string Run = "827f90cc2388f6187e18911f602f7f11";
    private const string CohortTerms = "where: age >= 30\ncomplete: age,smoker\n";
    private const string Note = "Ask our board first.";

    private const string JobText = $$"""
        {
          "id": "{{JobId}}",
          "run": "{{Run}}",
          "job": 3,
          "name": "functions",
          "task": "functions",
          "author": "admin",
          "purpose": "Who stays how long",
          "dataset": "",
          "columns": [
            "age"
          ],
          "settings": [],
          "reveals": [
            "Site functions."
          ],
          "disclosures": [
            "close cohort"
          ]
        }
        """;

    private const string Summary = """
        {"worst":{"risk":"Medium","text":"A finding.","advice":"Read it."},"persons":"200 persons","columns":["age"],"answers":"","also":""}
        """;

    private const string Scope = """
        {"analysts":["admin"],"work":["Studies"],"columns":["age","dose"],"ends":"2999-12-31","risk":"Medium","freeArguments":true,
        "limits":{"questions":200,"calls":100,"numbers":1000,"releasedRows":0,"rounds":1000}}
        """;

    private const string NarrowedScope = """
        {"analysts":["admin"],"work":["Studies"],"columns":["age"],"ends":"2999-12-31","risk":"Low","freeArguments":true,
        "limits":{"questions":15,"calls":100,"numbers":1000,"releasedRows":0,"rounds":1000}}
        """;

    private static readonly string ProjectText = $$"""
        {"name":"stays","purpose":"Who stays how long","sites":["alice","bob","carol"],"minSites":3,"leaders":3,"dataset":"",
        "schema":null,"where":null,"scope":{{Scope}}}
        """.ReplaceLineEndings("");

    private static readonly Ask Cohort = Ask.OfCohort(CohortTerms);
    private static readonly Ask Plan = new("plan", "the plan", "A title") { Version = "v1", Disclosures = ["known"] };
    private static readonly Ask Project = new("project", ProjectText, "The project stays");
    private static readonly Ask Job = Ask.OfJob(new(JobId, Run, 3, "functions", "functions", "admin", "", "", [], [], []));

    private ConsentPlace Jobs => ConsentPlace.OfJobs(Folder["state"], "bob");

    private ConsentPlace Table => ConsentPlace.OfDataset("bob.csv", Folder["bob.csv.book"]);

    private Request[] Requests => new Desk(Folder["state"]).RequestsIn([Jobs, Table]);

    [Theory]
    [InlineData("", "Pending")]
    [InlineData("approved", "Approved")]
    [InlineData("denied", "Denied")]
    [InlineData("approved denied", "Denied")]
    public void Job_WithItsMarks_KeepsItsDecision(string marks, string state)
    {
        WriteJob(marks.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        var lead = Assert.Single(Requests).Lead;

        Assert.Equal((JobId, state, "Who stays how long"), (lead.Ask.Id, $"{lead.State}", lead.Ask.Purpose));
        Assert.Equal(["close cohort"], lead.Ask.Disclosures!);
        Assert.Equal(state, Judge(Jobs, Job));
    }

    [Fact]
    public void Job_ApprovedAndEnded_IsKeptForComparisonAndGrantsNothing()
    {
        Store($"state/approvals/bob/ended/{JobId}.json", JobText);

        Assert.Empty(Requests);
        Assert.Equal(RequestState.Lapsed, Assert.Single(Gate.Decisions(Jobs, AskKind.Job)).State);
        Assert.Equal("Pending", Judge(Jobs, Job));
    }

    [Theory]
    [InlineData("Pending", false)]
    [InlineData("Approved", false)]
    [InlineData("Denied", false)]
    [InlineData("Approved", true)]
    public void Cohort_WithOrWithoutARating_KeepsItsDecision(string state, bool isRated)
    {
        WriteCohort(state.ToLowerInvariant());
        if (isRated)
        {
            Store($"bob.csv.book.cohorts/{Cohort.Id}.json", TextOf(Cohort, "Pending"));
        }

        var lead = Assert.Single(Requests).Lead;

        Assert.Equal((CohortTerms, state, isRated), (lead.Ask.Terms, $"{lead.State}", lead.Ask.Summary is not null));
        Assert.Equal(state, Judge(Table, Cohort));
    }

    [Theory]
    [InlineData("Pending")]
    [InlineData("Approved")]
    [InlineData("Denied")]
    public void Request_OfEachKind_KeepsItsDecision(string state)
    {
        string[] kinds = ["code", "plan", "question", "reading", "filter", "roster", "sites", "figures", "person", "workspace"];
        var asks = Array.ConvertAll(kinds, kind => Plan with { Kind = kind });
        Array.ForEach(asks, ask => WriteRequest(ask, state));

        Assert.Equal(Enumerable.Repeat(state, kinds.Length), Requests.Select(request => $"{request.Lead.State}"));
        Assert.All(asks, ask => Assert.Equal(state, Judge(Table, ask)));
    }

    [Theory]
    [InlineData("v2", "known")]
    [InlineData("v1", "new")]
    public void Plan_Approved_CoversNoOtherTableOrFinding(string version, string finding)
    {
        WriteRequest(Plan, "Approved");

        Assert.Equal("Pending", Judge(Table, Plan with { Version = version, Disclosures = [finding] }));
    }

    [Fact]
    public void Plan_PassedInAProject_IsNotTakenForTheOwnersDecision()
    {
        WriteRequest(Plan, "Approved", more: """ "passedAt":"Medium", """);

        Assert.Empty(Requests);
        Assert.Equal(Risk.Medium, Gate.LastDecision(Table, Plan.Id)!.PassedAt);
    }

    [Fact]
    public void Denials_WithNotes_TellThemToTheAnalyst()
    {
        WriteJob("denied");
        WriteCohort("denied");
        WriteRequest(Plan, "Denied");
        Store($"state/approvals/bob/{JobId}.note", Note);
        Store($"bob.csv.book.cohorts/{Cohort.Id}.note", Note);
        Store($"bob.csv.book.requests/{Plan.Id}.note", Note);

        Section[] sections = [new(Jobs, Job), new(Table, Cohort), new(Table, Plan)];

        Assert.All(sections, section => Assert.Equal(Note, Gate.Silent.Decide(section).Blocking!.Decision.Note));
    }

    [Fact]
    public void Plan_Withdrawn_WaitsAgainOnlyWhenItIsAskedAgain()
    {
        WriteRequest(Plan, "Pending");
        Store($"bob.csv.book.requests/{Plan.Id}.withdrawn", "0b9f6d1c0a8e4b7f9c3d2e1f5a6b7c8d");

        Assert.Equal(RequestState.Withdrawn, Assert.Single(Requests).Lead.State);
        Assert.Equal("Pending", Judge(Table, Plan));
        Assert.Equal(RequestState.Pending, Assert.Single(Requests).Lead.State);
    }

    [Fact]
    public void Project_Narrowed_KeepsHerScopeAlsoInItsNextVersion()
    {
        WriteRequest(Project, "Approved", more: $""" "narrowed":{NarrowedScope}, """);
        var next = ProjectTerms.Find(ProjectText)! with { Purpose = "Another purpose" };

        Assert.Equal("Approved", Judge(Table, Project));
        Assert.Equal("Pending", Judge(Table, next.Request));
        string[] scopes = Array.ConvertAll(OwnedProject.VersionsOf(Table, "stays"), version => version.Scope.ToJson());
        Assert.Equal([NarrowedScope.ReplaceLineEndings(""), NarrowedScope.ReplaceLineEndings("")], scopes);
    }

    [Theory]
    [InlineData("The project is ended.", "Ended", null)]
    [InlineData(Note, "Denied", Note)]
    public void Project_DeniedWithANote_IsEndedOnlyByTheNoteOfItsEnd(string note, string state, string? kept)
    {
        WriteRequest(Project, "Denied");
        Store($"bob.csv.book.requests/{Project.Id}.note", note);

        Assert.Equal(state, Judge(Table, Project));
        Assert.Equal(kept, Assert.Single(Requests).Lead.Decision.Note);
    }

    [Theory]
    [InlineData(3, "Withdrawn")]
    [InlineData(4, "Pending")]
    public void WaitingJob_EndsAfterTheUpgrade_WithdrawsItsRequest(uint ended, string state)
    {
        WriteRequest(Plan, "Pending");
        string wait = $$"""{"run":"{{Run}}","job":3,"place":"bob.csv","folder":{{Quoted(Table.Folder)}},"request":"{{Plan.Id}}"}""";
        Store("state/waiting-jobs/bob.json", $"[{wait}]\n");

        new NodeRequests(Folder["state"], "bob", _ => { }).Close((_, number) => number == ended);

        Assert.Equal(state, $"{Assert.Single(Requests).Lead.State}");
    }

    [Fact]
    public void Decide_OnEarlierFiles_ReplacesThem()
    {
        WriteApprovals();

        Array.ForEach(Requests, request => request.Lead.Decide(RequestState.Denied, Note));

        Assert.Equal(3, StoredFiles().Length);
        Assert.All(StoredFiles(), path => Assert.StartsWith("""{"format":3,""", File.ReadAllText(path), StringComparison.Ordinal));
    }

    /// <summary>The new file is written first, and the earlier ones are deleted afterwards.</summary>
    [Fact]
    public void Revoke_CrashesBeforeTheDeletions_TheEarlierApprovalsNeverReturn()
    {
        WriteApprovals();
        var earlier = StoredFiles().ToDictionary(path => path, File.ReadAllText);
        Array.ForEach(Requests, request => request.Lead.Decide(RequestState.Pending));
        foreach (string path in earlier.Keys.Except(StoredFiles()))
        {
            File.WriteAllText(path, earlier[path]);
        }

        Assert.Equal([RequestState.Pending, RequestState.Pending, RequestState.Pending], Requests.Select(request => request.Lead.State));
        Gate.Forget(Jobs, _ => true);
        Gate.Forget(Table, _ => true);
        Assert.Empty(StoredFiles());
    }

    /// <summary>The state in which the gate finds an ask.</summary>
    private static string Judge(ConsentPlace place, Ask ask) =>
        Gate.Silent.Decide(new Section(place, ask)).Objections is [var objection] ? $"{objection.Decision.State}" : "Approved";

    private static string Quoted(string text) => JsonValue.Create(text).ToJsonString();

    private static string TextOf(Ask ask, string state, string more = "") =>
        $$"""
            {"kind":"{{ask.Kind}}","terms":{{Quoted(ask.Terms)}},"title":"{{ask.Title}}","version":"{{ask.Version}}","sketch":"",
            "approvedSketch":"","author":"admin","purpose":"","summary":{{Summary}},"details":["A line."],"disclosures":["known"],{{more}}
            "state":"{{state}}","time":"2026-01-04T23:28:51.9342232+00:00"}
            """;

    private string[] StoredFiles() =>
        [.. Directory.GetFiles(Folder.Path, "*", SearchOption.AllDirectories).Where(path => Path.GetExtension(path) != ".lock")];

    private void Store(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Folder[name])!);
        File.WriteAllText(Folder[name], text);
    }

    private void WriteApprovals()
    {
        WriteJob("approved");
        Store($"state/approvals/bob/ended/{JobId}.json", JobText);
        WriteCohort("approved");
        Store($"bob.csv.book.cohorts/{Cohort.Id}.json", TextOf(Cohort, "Pending"));
        WriteRequest(Plan, "Approved");
    }

    private void WriteJob(params string[] marks)
    {
        Store($"state/approvals/bob/{JobId}.json", JobText);
        Array.ForEach(marks, mark => Store($"state/approvals/bob/{JobId}.{mark}", ""));
    }

    private void WriteCohort(string state) => Store($"bob.csv.book.cohorts/{Cohort.Id}.{state}", CohortTerms);

    private void WriteRequest(Ask ask, string state, string more = "") =>
        Store($"bob.csv.book.requests/{ask.Id}.json", TextOf(ask, state, more));
}
