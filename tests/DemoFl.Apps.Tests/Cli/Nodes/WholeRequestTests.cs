using DemoFl.Analytics;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Projects;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Privacy;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>The first screen of a request with several sections is short, and true of all of them.</summary>
public sealed class WholeRequestTests : FolderTests
{
    private static readonly string Flood = string.Join(' ', Enumerable.Range(0, 100).Select(word => $"w{word}"));
    private static readonly string[] Names = [.. Enumerable.Range(0, 9).Select(name => $"n{name} {Flood}")];
    private static readonly Ask Figures = SiteOwner.RequestOf("figures", "A table", "250 of your 300 persons", Names);
    private static readonly Ask Person = new(AskKind.Person, "patient number in the ward", "The column that identifies a person");

    private readonly OwnerTableSource _source;

    public WholeRequestTests()
    {
        string table = Folder.Write("my table.csv", "age\n1\n");
        _source = new DataSource(table, new DataPartition(), DatasetLimits.None, Folder.Path).TableOf(0);
    }

    private NodeRequests Node => new(Folder.Path, "north", _ => { });

    [Fact]
    public async Task Show_PlanWithEverySection_KeepsEachFindingAndTheOwnFiguresWithin150Words()
    {
        foreach (var (index, kind) in Enum.GetValues<FindingKind>().Index())
        {
            var worst = FindingWords.Worst([new(kind, [Flood], Names, 2) { Rows = [1, 2] }])!;
            File($"{kind}", OfTable(PlanWith(worst)), OfTable(Figures), OfTable(Person));

            var (screen, details) = await ShowAsync(index + 1);

            Assert.Contains(worst.Text, screen, StringComparison.Ordinal);
            Assert.Matches("Includes .*own figures .*Answers .* 9 questions. Your site's own figures leave too", screen);
            Assert.Contains("identifies persons (optional).", screen, StringComparison.Ordinal);
            Assert.Contains("You approved an earlier version.", screen + details, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Show_HarmlessPlanWithOwnFigures_HasTheirRiskUntilTheyAreDenied()
    {
        File("run", OfTable(PlanWith(FindingWords.None)), OfTable(Figures));
        var (withFigures, _) = await ShowAsync(1);

        await ApproveAsync(Figures.Id, "--deny");
        var (without, _) = await ShowAsync(1);

        Assert.Matches("Risk MEDIUM .* compared with the others by name.* deny that section first", withFigures);
        Assert.Matches(@"is pending Risk LOW .* own figures \(denied\)", without);
        Assert.DoesNotContain("leave too", without, StringComparison.Ordinal);
        Assert.Contains("Your site's own figures: denied.", await ApproveAsync("1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_NarrowedProjectsNewVersion_KeepsTheChangeAndThePolicysRefusalWithin150Words()
    {
        ProjectWork[] work = [ProjectWork.Studies, ProjectWork.Training];
        var limits = new ProjectCounts(Questions: 200, Rounds: 900);
        var scope = new ProjectScope(Names, work, Names, new DateOnly(2999, 12, 31), Risk.Medium, FreeArguments: false, limits);
        var terms = new ProjectTerms("trial", Flood, Names, MinSites: 2, Leaders: 3, Dataset: "", Schema: null, Where: null, scope);
        var first = Propose(terms);
        await ApproveAsync("1");
        OwnedProject.Find(_source.Place, first.Id)!.Narrow(scope with { Analysts = Names[..5], Risk = Risk.Low });

        Propose(terms with { Sites = Names[1..], Purpose = $"{Flood} again" }, OfTable(Person));
        var (screen, details) = await ShowAsync(2);

        string[] parts =
        [
            "Your narrower terms hold instead.",
            "Changed Since the version that you approved: sites: n1",
            "The other site can compute yours.",
            "It sets risk: medium.",
            "Your policy refuses its cox, survival, trees and 3 more, even if you approve.",
        ];
        Assert.All(parts, part => Assert.Contains(part, screen, StringComparison.Ordinal));
        Assert.Matches("^Continued from above: .* highest risk that passes unasked: low.* narrow or end the project", details);
    }

    [Fact]
    public async Task NodeProject_ManyRefusals_ListsTheNewest()
    {
        var scope = new ProjectScope(["ana"], [ProjectWork.Training], [], new DateOnly(2999, 12, 31), Risk.Low, false, new ProjectCounts());
        var terms = new ProjectTerms("trial", "A trial", Names, MinSites: 3, Leaders: 3, Dataset: "", Schema: null, Where: null, scope);
        Propose(terms);
        for (int job = 1; job <= 21; job++)
        {
            _ = GrantOf(terms).Refusal($"reason {job};");
        }

        var (output, _) = await NodeProjectCommand.Create().RunAsync("--state", Folder.Path);

        Assert.Matches(@"(?s)\(the newest 20 of 21\):\s+[^\n]*reason 2;.*reason 21;", output);
    }

    [Fact]
    public async Task Decide_JobWithCode_SaysWhatTheDecisionCovers()
    {
        var code = FileJobWithCode();
        var (screen, details) = await ShowAsync(1);

        string denied = await ApproveAsync("1", "--deny");
        Assert.Contains("a job's code is denied", await ApproveAsync(code.Id, "--deny"), StringComparison.Ordinal);
        await ApproveAsync("1", "--revoke");
        string approved = await ApproveAsync("1");

        Assert.Matches("job 7 is pending Risk HIGH .* Includes New code, .* at most 20 calls.* Approved code is trusted", screen);
        Assert.Matches($"^The job alone: .* Small counts.* decides it alone: {code.Id}.* def total", details);
        Assert.Matches($"The code: not denied, so another job can ask again. To deny it: demofl approve {code.Id} .* --deny", denied);
        Assert.Contains("The job: approved. The code: approved, also for later jobs.", approved, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SandboxKind.None, true)]
    [InlineData(SandboxKind.Bubblewrap, false)]
    internal async Task Show_CodeBesideAJobOfHighRisk_StillSaysThatItHasNoSandbox(SandboxKind sandbox, bool warns)
    {
        FileJobWithCode(Risk.High, sandbox);

        var (screen, _) = await ShowAsync(1);

        Assert.Contains("Small counts", screen, StringComparison.Ordinal);
        Assert.Equal(warns, screen.Contains("no sandbox", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Decide_NumberOfAnEndedJobsSections_RevokesThemButDeniesNone()
    {
        File("run", OfTable(PlanWith(FindingWords.None)), OfTable(Figures));
        await ApproveAsync("1");
        Node.Close((_, _) => true);

        const string Message = "No job waits for request 1 any longer, so list its sections, and give one's ID.";
        await ApproveCommand.Create().RefusesAsync(["1", "--deny", "--state", Folder.Path], ExitCode.Usage, Message);
        await ApproveAsync("1", "--revoke");

        Assert.Equal([RequestState.Pending, RequestState.Pending], _source.Approvals.All.Select(decision => decision.State));
    }

    [Fact]
    public async Task Approve_RequestWhoseCodeIsDenied_ApprovesNothing()
    {
        var code = FileJobWithCode();
        await ShowAsync(1);
        await ApproveAsync(code.Id, "--deny");

        string message =
            "The code of this request is denied, so nothing was approved. " + $"To lift that denial, revoke it first. Its ID is {code.Id}.";
        await ApproveCommand.Create().RefusesAsync(["1", "--state", Folder.Path], ExitCode.Usage, message);

        Assert.Matches("code is denied", await ApproveAsync(code.Id, "--show"));
    }

    [Fact]
    public async Task Show_WaitingJobThatGetsOtherCode_HasBothVersions()
    {
        FileJobWithCode();
        FileJobWithCode(source: "def other(table): pass");

        var (_, details) = await ShowAsync(2);

        Assert.Contains("def total", details, StringComparison.Ordinal);
        Assert.Contains("def other", details, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deny_NumberOfAJobThatHasEnded_FallsNeitherOnItsCodeNorOnItsColumnOfPersons()
    {
        FileJobWithCode();
        await ShowAsync(1);
        Node.Close((_, _) => true);

        await ApproveCommand.Create().RefusesAsync(["1", "--deny", "--state", Folder.Path], ExitCode.Usage, "No job waits for request 1");

        Assert.Equal(RequestState.Pending, DemoFl.Consent.Gate.LastDecision(_source.Place, Person.Id)!.State);
    }

    [Fact]
    public async Task Narrow_WhileANewVersionWaits_HoldsForThatToo()
    {
        var scope = new ProjectScope(["ana", "ben"], [ProjectWork.Training], [], new DateOnly(2999, 12, 31), Risk.Low, false, new());
        var terms = new ProjectTerms("trial", "A trial", Names, MinSites: 3, Leaders: 3, Dataset: "", Schema: null, Where: null, scope);
        var first = Propose(terms);
        await ApproveAsync("1");
        var second = Propose(terms with { Purpose = "A longer trial" });

        OwnedProject.Find(_source.Place, first.Id)!.Narrow(scope with { Analysts = ["ana"] });
        await ApproveAsync("2");

        Assert.Equal(["ana"], OwnedProject.Find(_source.Place, second.Id)!.Scope.Analysts);
    }

    [Fact]
    public void Propose_EndlessVersionsOfANarrowedProject_KeepsTheNewestAndHerNarrowing()
    {
        var scope = new ProjectScope(["ana", "ben"], [ProjectWork.Training], [], new DateOnly(2999, 12, 31), Risk.Low, false, new());
        var terms = new ProjectTerms("trial", "", ["a", "b", "c"], MinSites: 3, Leaders: 3, Dataset: "", Schema: null, Where: null, scope);
        DemoFl.Consent.Gate.Silent.Decide(OfTable(terms.Request));
        OwnedProject.Find(_source.Place, terms.Request.Id)!.Narrow(scope with { Analysts = ["ana"] });

        for (int version = 0; version < 102; version++)
        {
            DemoFl.Consent.Gate.Silent.Decide(OfTable((terms with { Purpose = $"{version}" }).Request));
        }

        var kept = OwnedProject.VersionsOf(_source.Place, "trial");
        Assert.Equal(100, kept.Length);
        Assert.All(kept, version => Assert.Equal(["ana"], version.Scope.Analysts));
    }

    private static Ask PlanWith(RequestFinding worst) =>
        new(AskKind.Plan, worst.Text, Flood)
        {
            Author = Flood,
            Purpose = Flood,
            Summary = new RequestSummary(worst, DisclosurePreview.Uncounted, Names)
            {
                Answers = "The analyst, the server's users and the remaining 3 sites get exact totals for 9 questions.",
                Also = "2 lesser findings. 2 questions will probably fail. You approved an earlier version.",
            },
        };

    private static string OneLine(string text) => string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private Section OfTable(Ask ask) => new(_source.Place, ask);

    private void File(string run, params Section[] sections)
    {
        var gate = new DemoFl.Consent.Gate { Job = new AskingJob(run, Number: 7), Requests = Node };
        gate.Decide(sections);
    }

    private ProjectGrant GrantOf(ProjectTerms terms) =>
        new(terms, () => _source.Place, new AskedQuestion("run", "ana", "training", Schema: ""), TimeProvider.System);

    private Ask Propose(ProjectTerms terms, params Section[] others)
    {
        var review = new ProjectReview(GrantOf(terms), _source, source: null, table: null)
        {
            RunsFunctions = false,
            RefusedTasks = ["cox", "survival", "trees", "histogram", "regression", "validate"],
        };
        var ask = review.ToRequest() with { Author = Flood };
        File(ask.Id, [OfTable(ask), .. others]);
        return ask;
    }

    private Ask FileJobWithCode(
        Risk risk = Risk.Medium,
        SandboxKind sandbox = SandboxKind.Bubblewrap,
        string source = "def total(table): pass"
    )
    {
        Directory.CreateDirectory(Folder["code"]);
        Folder.Write("code/sites.py", source);
        var archive = CodeArchive.Load(Folder["code"]);
        var store = new CodeStore(Folder.Path, _source.Place.Name);
        store.Keep(archive);
        var code = CodeRequest.Of(archive, new V1.JobBrief(), new CodeSettings { Sandbox = sandbox });
        var finding = new RequestFinding(risk, "Small counts are not suppressed.", "Approve if you trust the analyst.");
        var job = new JobRequest("01", "run", 7, "", "functions", Flood, Flood, "", Names, [], [])
        {
            Summary = new RequestSummary(finding, "250 of your 300 persons", Names, "The server's users get at most 20 calls."),
        };
        var ofJob = new Section(ConsentPlace.OfJobs(Folder.Path, "north"), Ask.OfJob(job));
        File("run", ofJob, new Section(store.Place, code), OfTable(Person));
        return code;
    }

    private async Task<string> ApproveAsync(params string[] args) =>
        OneLine((await ApproveCommand.Create().RunAsync([.. args, "--state", Folder.Path])).Item1);

    private async Task<(string Screen, string Details)> ShowAsync(int number)
    {
        var (output, _) = await ApproveCommand.Create().RunAsync($"{number}", "--show", "--state", Folder.Path);
        string[] parts = Array.ConvertAll(output.ReplaceLineEndings("\n").Split("\n\n", 2), OneLine);
        Assert.InRange(parts[0].Split(' ').Length, 1, 149);
        return (parts[0], parts[1]);
    }
}
