using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.JobCode.Tests;
using DemoFl.Privacy;
using static DemoFl.Sites.Tests.Disclosure.StrictOwners;

namespace DemoFl.Sites.Tests.Disclosure;

/// <summary>
/// Two jobs of any kinds on strict tables, with a site or a few rows added or removed between them. The check knows only what the owners
/// see. <c>scripts/differential job-pairs</c> draws more.
/// </summary>
[Slow]
public sealed class JobPairTests(ITestOutputHelper output) : FolderTests
{
    private const string WithoutSouth = "north,east,west";

    /// <summary>A node asks its interpreter for this at every start of code, which takes longer than the job.</summary>
    private static readonly Lazy<Task<(int ExitCode, string Output, string Error)>> Installation = new(() =>
        Interpreter.RunAsync("-B", "-c", "from demofl._installation import main; main([])")
    );

    private static readonly JobKind[] Kinds = Enum.GetValues<JobKind>();

    /// <summary>Training code needs processes, so its pairs are here once, and the others three times.</summary>
    private static readonly (JobKind First, JobKind Second, Change Change)[] Pairs =
    [
        .. from first in Kinds
        from second in Kinds
        from change in Enum.GetValues<Change>()
        from copy in Enumerable.Range(0, first == JobKind.Code || second == JobKind.Code ? 1 : 3)
        select (first, second, change),
    ];

    private enum Change
    {
        None,
        SiteAdded,
        SiteRemoved,
        RowsAdded,
        RowsRemoved,
    }

    [SandboxFact]
    public async Task Run_DrawnPairs_TellTheOwnerOfEveryChangeAndOfNothingElse()
    {
        var seeds = Enumerable.Range(NumberIn("DEMOFL_FIRST_SEED", 0), NumberIn("DEMOFL_DRAWS", 8)).ToArray();
        var faults = new ConcurrentQueue<string>();

        await Parallel.ForEachAsync(seeds, new ParallelOptions { MaxDegreeOfParallelism = 4 }, CheckAsync);

        output.WriteLine($"{seeds.Length} pairs, {faults.Count} faults");
        Assert.True(faults.IsEmpty, string.Join('\n', faults));

        async ValueTask CheckAsync(int seed, CancellationToken cancellation)
        {
            // The step has no factor in common with the number of pairs, so that any 285 seeds in a row have them all.
            var (first, second, change) = Pairs[seed * 43 % Pairs.Length];
            if (await FaultOfAsync(seed, first, second, change) is { } fault)
            {
                faults.Enqueue($"seed {seed}, {first} then {second}, {change}: {fault}");
            }
        }
    }

    [SandboxTheory]
    [InlineData("Functions", "Functions", "RowsAdded")]
    [InlineData("Functions", "Functions", "SiteRemoved")]
    [InlineData("Functions", "Question", "SiteRemoved")]
    [InlineData("Functions", "Plan", "RowsRemoved")]
    [InlineData("Training", "Question", "SiteAdded")]
    [InlineData("Question", "Code", "RowsAdded")]
    public async Task Run_AChangeThatTheOwnersApprove_IsAnsweredAndNotAskedAgain(string first, string second, string change) =>
        Assert.Null(await FaultOfAsync(seed: 0, Enum.Parse<JobKind>(first), Enum.Parse<JobKind>(second), Enum.Parse<Change>(change)));

    [Fact]
    public async Task Functions_OnACohortThatLacksAFewPersons_HaveAFindingOfHighRisk()
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings());
        Assert.True(await consortium.RunAsync(JobKind.Question, Three, _ => true));

        Assert.True(await consortium.RunAsync(JobKind.Functions, Three, request => !TellsOfRows(request), "where=age < 60"));
        Assert.False(await consortium.RunAsync(JobKind.Functions, Three, request => !TellsOfRows(request), "where=age < 88"));
    }

    [Fact]
    public async Task Functions_OnATableThatChangesWhileTheOwnerDecides_AskAgain()
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings());
        Assert.True(await consortium.RunAsync(JobKind.Functions, Three, _ => true));

        Assert.False(await consortium.RunAsync(JobKind.Functions, Three, ChangeAndApprove));
        Assert.Single(consortium.Answered);

        bool ChangeAndApprove(Ask request)
        {
            if (request.Kind == AskKind.Job)
            {
                consortium.ChangeRows(1);
            }

            return !TellsOfRows(request);
        }
    }

    [Fact]
    public async Task Functions_ThatNeedAFurtherApproval_TellTheServerNoReason()
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings());
        Assert.True(await consortium.RunAsync(JobKind.Functions, Three, _ => true));

        Assert.False(await consortium.RunAsync(JobKind.Functions, Three, ChangeAndApprove));

        Assert.Contains("needs a further approval", consortium.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("persons", consortium.Reason, StringComparison.Ordinal);

        bool ChangeAndApprove(Ask request)
        {
            consortium.ChangeRows(request.Kind == AskKind.Job ? 1 : 0);
            return true;
        }
    }

    [SandboxFact]
    public async Task Code_ThatHasStartedBeforeAQuestionOnCloseRows_AsksBeforeItsFirstVector()
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings { Python = await WritePythonAsync(1) });
        bool isTold = false;
        consortium.Absent = "south";
        var code = consortium.RunAsync(JobKind.Code, Three, request => !(isTold = TellsOfRows(request)));
        await Polling.UntilAsync(() => consortium.IsAsked);

        consortium.ChangeRows(1);
        Assert.True(await consortium.RunAsync(JobKind.Question, Three, _ => true));
        consortium.Absent = null;

        Assert.False(await code);
        Assert.True(isTold, consortium.Reason);
        Assert.Single(consortium.Answered);
    }

    [SandboxFact]
    public async Task Code_WithoutSecureAggregation_EntersItsRows()
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings { Python = await WritePythonAsync(1) });

        Assert.True(await consortium.RunAsync(JobKind.Code, Three, _ => true, "layout=plain"), consortium.Reason);

        Assert.Single(consortium.Answered);
        Assert.Null(await RepeatAsync(consortium, JobKind.Question, Three));
    }

    [Fact]
    public async Task Plan_ApprovedBeforeAPlanWithOneSiteLess_AsksAgain()
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings());

        await AssertAsksAgainAsync(consortium, JobKind.Plan, Four, "west", () => consortium.RunAsync(JobKind.Plan, Three, _ => true));
    }

    [Fact]
    public async Task Plan_WithoutARosterAfterAnotherSetOfItsSize_StillTellsOfTheChange()
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: false, new CodeSettings());
        Assert.True(await consortium.RunAsync(JobKind.Plan, Four, _ => true));
        Assert.True(await consortium.RunAsync(JobKind.Plan, Three, _ => true));

        Assert.False(await consortium.RunAsync(JobKind.Plan, WithoutSouth, request => !TellsOfSites(request)));
    }

    [Theory]
    [InlineData("Plan")]
    [InlineData("Functions")]
    public async Task Run_ApprovedForOneExposedSite_AsksAgainAboutAnother(string name)
    {
        var kind = Enum.Parse<JobKind>(name);
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings());
        Assert.True(await consortium.RunAsync(JobKind.Functions, Four, _ => true));

        await AssertAsksAgainAsync(consortium, kind, Three, "south", () => consortium.RunAsync(JobKind.Functions, WithoutSouth, _ => true));
    }

    [Theory]
    [InlineData("Plan", "Functions")]
    [InlineData("Functions", "Training")]
    public async Task Run_WithTheChangedSitesOfAnotherKindOfJob_LeavesNoSecondRequest(string first, string second)
    {
        await using var consortium = await StartAsync(seed: 1, hasRoster: true, new CodeSettings());
        Assert.True(await consortium.RunAsync(Enum.Parse<JobKind>(first), Four, _ => true));
        Assert.True(await consortium.RunAsync(Enum.Parse<JobKind>(first), Three, _ => true));

        Assert.True(await consortium.RunAsync(Enum.Parse<JobKind>(second), Three, request => request.Kind != AskKind.Question));
    }

    /// <summary>North approves a job, which then waits for the absent owner while another job is answered.</summary>
    private static async Task AssertAsksAgainAsync(
        StrictOwners consortium,
        JobKind kind,
        string sites,
        string absent,
        Func<Task<bool>> other
    )
    {
        var approved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        const string Purpose = "The job that waits";
        bool isLate = false;
        Ask? again = null;
        consortium.Absent = absent;
        var waiting = consortium.RunAsync(kind, sites, Approves, $"purpose={Purpose}");
        await Task.WhenAny(approved.Task, waiting);

        // North may ask again before the other job's end has reached this test, and must not approve that along with the other job.
        consortium.Postponed = Purpose;
        Assert.True(await other(), consortium.Reason);
        int answered = consortium.Answered.Length;
        isLate = true;
        consortium.Postponed = null;
        consortium.Absent = null;

        Assert.False(await waiting);
        Assert.Equal(Purpose, again?.Purpose);
        Assert.Equal(answered, consortium.Answered.Length);

        bool Approves(Ask request)
        {
            approved.TrySetResult();
            again = isLate ? request : null;
            return !isLate;
        }
    }

    private static int NumberIn(string variable, int usual) =>
        Environment.GetEnvironmentVariable(variable) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    private static bool TellsOfRows(Ask request) =>
        request.Summary!.Worst.Risk == Risk.High
        && Says(request, @"differs? (in|by) (fewer|as few|one person)|changed in as few|expose a few");

    internal static bool TellsOfSites(Ask request) =>
        request.Summary!.Worst.Risk >= Risk.Medium && Says(request, "sites differ from an earlier|site that has joined or left");

    private static bool Says(Ask request, string pattern)
    {
        string[] screen = [request.Summary!.Worst.Text, request.Summary.Also];
        string[] rule = request.Kind == AskKind.Question ? request.Details : [];
        return screen.Concat(rule).Any(text => Regex.IsMatch(text, pattern));
    }

    /// <summary>A script that only describes the real interpreter, which the node then starts.</summary>
    private async Task<string> WritePythonAsync(int seed)
    {
        string path = Folder.Write($"python-{seed}", $"#!/bin/sh\necho '{(await Installation.Value).Output.Trim()}'\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return path;
    }

    /// <summary>With every third seed, the owners approve the change, and the analyst then repeats the job.</summary>
    private async Task<string?> FaultOfAsync(int seed, JobKind first, JobKind second, Change change)
    {
        var random = new Random(seed);
        bool hasCode = first == JobKind.Code || second == JobKind.Code;
        var code = new CodeSettings { Python = hasCode ? await WritePythonAsync(seed) : null };
        await using var consortium = await StartAsync(seed, hasRoster: random.Next(2) == 0, code);
        string before = change == Change.SiteRemoved ? Four : Three;
        string after = change == Change.SiteAdded ? Four : Three;
        if (await RepeatAsync(consortium, first, before) is { } ofFirst)
        {
            return $"the first job {ofFirst}";
        }

        if (change == Change.None)
        {
            return await RepeatAsync(consortium, second, after);
        }

        bool isOfRows = change is Change.RowsAdded or Change.RowsRemoved;
        if (isOfRows)
        {
            consortium.ChangeRows(random.Next(1, 10) * (change == Change.RowsAdded ? 1 : -1));
        }

        int answered = consortium.Answered.Length;
        Func<Ask, bool> tells = isOfRows ? TellsOfRows : TellsOfSites;
        bool followsAdvice = seed % 3 == 0;
        bool isTold = false;
        bool hasResult = await consortium.RunAsync(second, after, Approves);
        if (isOfRows && second == JobKind.Training && first != JobKind.Training)
        {
            // Built-in training is held back only after other training. Its means get noise, and are then not logged as exact.
            return hasResult && consortium.Answered.Length == answered ? null : $"the means are exact, or it fails: {consortium.Reason}";
        }

        if (!isTold)
        {
            return hasResult ? "it is answered, and no request names the change" : $"it fails without a request: {consortium.Reason}";
        }

        if (!followsAdvice)
        {
            return hasResult || consortium.Answered.Length > answered ? "it is answered without an approval" : null;
        }

        hasResult = hasResult || await consortium.RunAsync(second, after, _ => true);
        return hasResult ? await RepeatAsync(consortium, second, after) : $"it fails after the approval: {consortium.Reason}";

        bool Approves(Ask request)
        {
            isTold |= tells(request);
            return followsAdvice || !tells(request);
        }
    }

    /// <summary>Runs a job that reveals no difference, or none that is new.</summary>
    private static async Task<string?> RepeatAsync(StrictOwners consortium, JobKind kind, string sites)
    {
        string? finding = null;
        bool hasResult = await consortium.RunAsync(kind, sites, Approves);
        return hasResult && finding is null ? null : $"has a needless request or fails: {finding ?? consortium.Reason}";

        bool Approves(Ask request)
        {
            if (request.Kind is AskKind.Question or AskKind.Sites || TellsOfRows(request) || TellsOfSites(request))
            {
                finding = $"{request.Summary!.Worst.Text} {request.Summary.Also} {request.Details.FirstOrDefault()}";
            }

            return finding is null;
        }
    }
}
