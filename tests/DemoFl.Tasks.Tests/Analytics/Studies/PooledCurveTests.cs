using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Projects;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Audit;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Pooled curves, beside the exact ones that <see cref="StudyReferenceTests"/> compares with R.</summary>
[Slow]
public sealed class PooledCurveTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [
          {"name": "arm", "type": "string", "categories": ["a", "b"]}, {"name": "stage", "type": "string", "categories": ["I", "II"]},
          {"name": "age", "type": "integer"}, {"name": "days", "type": "integer"},
          {"name": "died", "type": "boolean"}, {"name": "moved", "type": "boolean"}]}
        """;

    private const string Curves = "survival | formula=Surv(days, died) ~ ";
    private const string Pooled = " | level=audited | exact-curves=false";

    private Hospitals Sites => field ??= new(Folder, Schema, [.. Enumerable.Range(0, 3).Select(TableOf)]);

    [Theory]
    [InlineData(Curves + "1")]
    [InlineData(Curves + "arm | times=365,731.5")]
    [InlineData(Curves + "arm | step=90")]
    [InlineData("survival | formula=Surv(days / 365.25, died) ~ arm")]
    [InlineData(Curves + "arm | hazard-ratio=true | propensity=arm ~ age")]
    [InlineData(Curves + "arm | competing=moved")]
    [InlineData(Curves + "arm | competing=moved | propensity=arm ~ age")]
    public async Task Ask_Pooled_HasTheExactValuesAndNoSmallCount(string question)
    {
        string name = question.Contains("competing", StringComparison.Ordinal) ? "incidence" : "survival";
        var pooled = await Sites.AskAsync(question + Pooled);
        double[] times = pooled.Column(name, "time");
        string atSteps = FormattableString.Invariant($" | level=audited | times={string.Join(',', times.Distinct())}");
        var exact = await Sites.AskAsync(question + atSteps);

        int keys = name == "survival" ? 2 : 3;
        var atTimes = exact.Tables.Single(table => table.Name == "times").Rows;
        var expected = atTimes.Index().ToDictionary(row => KeyOf(row.Item), row => row.Index);
        int[] same = [.. pooled.Tables.Single(table => table.Name == name).Rows.Select(row => expected[KeyOf(row)])];
        foreach (string column in (string[])[name, "std. error", "low", "high"])
        {
            double[] values = exact.Column("times", column);
            Assert.All(pooled.Column(name, column).Zip(same), pair => Assert.Equal(values[pair.Second], pair.First, 1e-12));
        }

        Assert.InRange(times.Distinct().Count(), 5, 40);
        Assert.DoesNotContain(pooled.Column(name, "events"), IsSmall);
        Assert.DoesNotContain(pooled.Column(name, name == "survival" ? "censored" : "at risk"), IsSmall);
        Assert.Equal(exact.Column("tests", "p"), pooled.Column("tests", "p"));
        Assert.Contains(pooled.Notes, note => note.Contains("set exact-curves: true", StringComparison.Ordinal));

        string KeyOf(IEnumerable<object?> row) => string.Join(' ', row.Take(keys));
    }

    [Fact]
    public async Task Ask_Pooled_HasTheRatioOfAllTimesAndOnlyALargeGroupsMedian()
    {
        const string Question = Curves + "arm | hazard-ratio=true";
        var exact = await Sites.AskAsync($"{Question} | level=audited");
        var pooled = await Sites.AskAsync(Question + Pooled);
        var small = await Sites.AskAsync($"{Question} | min-rows=80{Pooled}");

        Assert.Equal(exact.Column("coefficients", "hazard ratio"), pooled.Column("coefficients", "hazard ratio"));
        Assert.Equal(exact.Column("coefficients", "std. error"), pooled.Column("coefficients", "std. error"));
        Assert.Null(pooled.Details["hazardRatioUntil"]);
        Assert.Equal(exact.Column("groups", "median"), pooled.Column("groups", "median"));
        Assert.All(small.Column("groups", "median"), median => Assert.Equal(double.NaN, median));
    }

    [Fact]
    public async Task Ask_Pooled_CountsThoseAtRiskOnlyAfterEnoughCensoredRows()
    {
        var result = await Sites.AskAsync(Curves + "1" + Pooled);

        int[] days = [.. Sites.Rows.SelectMany(rows => rows).Select(row => int.Parse(row.Split(',')[3], null))];
        var steps = result.Column("survival", "time").Zip(result.Column("survival", "at risk")).Skip(1);
        var points = steps.ToLookup(step => double.IsNaN(step.Second));
        Assert.NotEmpty(points[true]);
        Assert.NotEmpty(points[false]);
        Assert.All(points[false], point => Assert.Equal(days.Count(day => day > point.First), point.Second));
    }

    [Fact]
    public async Task Ask_Pooled_SendsTheSitesNoCountsOfTheWholeGrid()
    {
        await Sites.AskAsync(Curves + "arm" + Pooled);

        Assert.InRange(Sites.Seen.Max(round => round.Sum.Length), 10_000, int.MaxValue);
        Assert.InRange(StudyState.In(Sites.Seen[^1].State.Content).Sums.Max(sum => sum.Length), 1, 300);
    }

    [Fact]
    public async Task Ask_AGroupWithFewEvents_HasNoCurveAndHoldsNoOtherBack()
    {
        var result = await Sites.AskAsync(Curves + "stage" + Pooled);

        var steps = result.Tables[0].Rows.CountBy(row => $"{row[0]}").ToDictionary();
        Assert.Equal(1, steps["I"]);
        Assert.InRange(steps["II"], 10, 40);
        Assert.Equal(double.NaN, result.Column("groups", "events")[0]);
        Assert.Contains(result.Diagnostics, found => found.Code == "survival-curve-empty");
    }

    /// <summary>Thirteen patients move, the last of them when too few deaths remain for a step.</summary>
    [Fact]
    public async Task Ask_ASparseCauseWithOneLateStep_DoesNotEndTheFrequentOne()
    {
        var tables = Enumerable.Range(1, 610).GroupBy(day => day % 3, LineOf).Select(lines => lines.Prepend(TableOf(0)[0]).ToArray());

        var result = await new Hospitals(Folder, Schema, [.. tables]).AskAsync($"{Curves}1 | competing=moved{Pooled}");

        var ofDeath = result.Tables.Single(table => table.Name == "incidence").Rows.Where(row => $"{row[1]}" == "died");
        Assert.InRange(ofDeath.Max(row => (double)row[2]!), 500, 600);

        static string LineOf(int day) => $"a,II,60,{day},{day % 2 == 0},{day > 100 && day % 40 == 31}";
    }

    [Fact]
    public async Task Ask_OrdinaryCurvesInAProject_KeepEnoughEventsBetweenAllTheirEdges()
    {
        var project = Project(Risk.Medium);
        string[] questions = ["arm | times=365", "1", "1 | where=age >= 60", "1 | times=366,1001", "arm | competing=moved", "1 | step=7"];
        List<TaskResult> results = [];
        foreach (string question in questions)
        {
            results.Add(await project.AskAsync(Curves + question));
        }

        double[] edges = [.. results.SelectMany(result => result.Column(result.Tables[0].Name, "time")).Distinct().Order()];
        string[][] rows = [.. Sites.Rows.SelectMany(site => site).Select(row => row.Split(','))];
        int[] events = [.. rows.Where(row => row[4] == "yes" || row[5] == "yes").Select(row => int.Parse(row[3], null))];
        Assert.All(edges.Zip(edges.Skip(1)), step => Assert.InRange(events.Count(day => day > step.First && day <= step.Second), 10, 600));
        Assert.All(results[..^1], result => Assert.InRange(result.Tables[0].Rows.Count, 5, 100));
        Assert.DoesNotContain(double.NaN, results[0].Column("times", "survival"));
        Assert.Equal(double.NaN, results[3].Column("times", "survival")[0]);
    }

    [Theory]
    [InlineData(Curves + "1 | exact-curves=true")]
    [InlineData("survival | formula=Surv(days + 1, died) ~ 1")]
    [InlineData(Curves + "1 | where=days > 301")]
    public async Task Ask_SingleStepsOrOtherEdges_WaitUnlessTheTermsHaveExactCurves(string question)
    {
        var project = Project(Risk.Low);
        await project.AskAsync(Curves + "1");

        await Assert.ThrowsAsync<NoAnswerException>(() => project.AskAsync(question));
        Assert.Contains(1, (await Project(Risk.Low, "exact-curves=true").AskAsync(question)).Column("survival", "events"));
    }

    [Fact]
    public async Task Ask_AtLevelStrictAfterAProjectsCurves_NeedsTheOwner()
    {
        await Project(Risk.Low).AskAsync(Curves + "1 | step=97");

        // The project's harness lists the sites in another order, which the rest of the log would take for other sites.
        using var folder = TemporaryFolder.InMemory();
        var sites = new Hospitals(folder, Schema, [.. Enumerable.Range(0, 3).Select(TableOf)]);
        File.Copy(EdgeLog.PathOf(Sites.SourceOf(0).Book), EdgeLog.PathOf(sites.SourceOf(0).Book));

        Assert.Contains("steps at other times", await sites.RefusalAsync(Curves + "1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_OtherEdgesAreLoggedAfterTheChoice_IsRefused()
    {
        var sites = new PlannedSites(Folder);
        const string Plan = """
            sites: [north, east, south, west]
            questions: {a: {task: survival, formula: "Surv(y, sex == 'm') ~ 1", exact-curves: false}}
            """;
        sites.Decide(Plan);
        sites.Tamper = state =>
        {
            var replay = state.Current is { } planned ? StudyReplay.Run(state.StateOf(planned, state.Sums)) : null;
            if (replay?.Study.CurveEdges.Times is [var first, ..])
            {
                string entry = $$"""{"question":"other","clock":"`y`","columns":["y"],"edges":[{{first + 1}}]}""";
                File.AppendAllLines(EdgeLog.PathOf(sites.Hospitals.SourceOf(0).Book), [entry]);
            }

            return state;
        };

        await sites.RefusalAsync(Plan);

        Assert.Contains("answered meanwhile", Assert.Single(sites.Told), StringComparison.Ordinal);
    }

    [Fact]
    public void Make_ARunThatRelease8HasBegun_KeepsItsExactCurves()
    {
        string terms = Folder.Write("terms.json", ProjectSites.TermsOf(Folder, Risk.Low).Text);
        string job = $"{Curves}1 | sites=site-0,site-1,site-2 | project={terms}";

        Assert.Null(KeysOf(Sites.ValuesOf(job).ForResuming()).ExactCurves);
        Assert.False(KeysOf(Sites.ValuesOf($"{job} | exact-curves=auto").ForResuming()).ExactCurves);

        static StudyQuestion KeysOf(JobValues values) => values.Task.PlanOf(values)!.Questions[0].Keys;
    }

    [Fact]
    public void RequestOf_TermsWithExactCurves_SaysWhatTheyShow()
    {
        var request = ProjectWords.RequestOf(ProjectSites.TermsOf(Folder, Risk.Low, "exact-curves=true"), persons: "");

        Assert.Contains("single persons' times", request.Summary!.Answers, StringComparison.Ordinal);
    }

    private static bool IsSmall(double count) => count is > 0 and < 10;

    /// <summary>Stage I is a tenth of the patients, of whom two die at each site.</summary>
    private static string[] TableOf(int site)
    {
        var random = new Random(site);
        return ["arm,stage,age,days,died,moved", .. Enumerable.Range(0, 200).Select(RowOf)];

        string RowOf(int row)
        {
            int days = 1 + (int)Math.Min(3000 + row, -Math.Log(random.NextDouble()) * (row % 2 == 0 ? 700 : 900));
            bool died = row < 20 ? row < 2 : random.Next(10) < 7;
            string moved = !died && random.Next(2) == 0 ? "yes" : "no";
            return $"{"ab"[row % 2]},{(row < 20 ? "I" : "II")},{random.Next(40, 80)},{days},{(died ? "yes" : "no")},{moved}";
        }
    }

    private ProjectSites Project(Risk risk, params string[] terms) =>
        new(Folder, Sites, risk, [$"schema={Folder["schema.json"]}", .. terms]);
}
