using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Privacy;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>At level strict, no combination of sums gives one patient's value unless the owners have approved it.</summary>
[Slow]
public sealed class LinearTestTests : InMemoryFolderTests
{
    private const string Schema = """
        {"target": "load", "fields": [
          {"name": "infected", "type": "boolean"}, {"name": "treated", "type": "boolean"}, {"name": "twice", "type": "boolean"},
          {"name": "sick", "type": "integer"}, {"name": "cured", "type": "integer"},
          {"name": "left", "type": "boolean"}, {"name": "right", "type": "boolean"}, {"name": "either", "type": "boolean"},
          {"name": "rural", "type": "boolean"}, {"name": "sex", "type": "string", "categories": ["f", "m"]},
          {"name": "load", "type": "number"}, {"name": "dose", "type": "number"}]}
        """;

    /// <summary>
    /// At the second site, treated differs from infected in one row and twice in two; sick and cured are the first two as numbers. Either
    /// is left plus right but for one row. That site also has only one rural patient.
    /// </summary>
    private Hospitals Sites =>
        field ??= new Hospitals(
            Folder,
            Schema,
            [
                .. Enumerable
                    .Range(0, 3)
                    .Select(site => (string[])["infected,treated,twice,sick,cured,left,right,either,rural,sex,load,dose", .. RowsOf(site)]),
            ]
        );

    [Theory]
    [InlineData("regression | formula=load ~ infected + treated", "so alike")]
    [InlineData("regression | formula=load ~ infected + twice", "so alike")]
    [InlineData("regression | formula=load ~ sick + cured", "so alike")]
    [InlineData("regression | formula=sick ~ treated + load | family=gaussian", "so alike")]
    [InlineData("regression | formula=load ~ left + right + either", "single out a row")]
    [InlineData("regression | columns=infected,treated", "so alike")]
    [InlineData("regression | columns=sick,cured", "so alike")]
    [InlineData("regression | columns=left,right,either", "single out a row")]
    [InlineData("cox | formula=Surv(load, load > 120) ~ left + right + either | derive=died = load > 120", "single out a row")]
    [InlineData("table-one | by=sex | columns=infected,treated", "so alike")]
    public async Task Ask_ColumnsThatIsolateARow_IsAnsweredOnceEveryOwnerApproves(string question, string reason)
    {
        string? terms = Cohort.TermsOf(QuestionOf(question));
        foreach (var cohorts in terms is null ? [] : Sites.Rows.Select((_, site) => OwnerFiles.Beside(Sites.SourceOf(site).Book)))
        {
            cohorts.Submit(Ask.OfCohort(terms!));
            cohorts.Decide(Ask.OfCohort(terms!), RequestState.Approved);
        }

        for (int site = 0; site < 3; site++)
        {
            string refusal = await Sites.RefusalAsync(question);
            Assert.Contains(reason, refusal, StringComparison.Ordinal);
            Assert.Contains($"demofl approve {Approve(site).Id}", refusal, StringComparison.Ordinal);
        }

        Assert.NotEmpty((await Sites.AskAsync(question)).Tables);
    }

    [Theory]
    [InlineData("table-one | by=infected | columns=load", "table-one | by=treated | columns=load")]
    [InlineData("table-one | by=infected | columns=load", "table-one | by=twice | columns=load")]
    [InlineData("table-one | by=sex | columns=infected", "table-one | by=sex | columns=treated")]
    [InlineData("regression | formula=load ~ sick", "regression | columns=treated")]
    [InlineData("regression | formula=sick ~ load | family=gaussian", "regression | formula=cured ~ load | family=gaussian")]
    [InlineData("regression | formula=load ~ left + right", "table-one | by=either | columns=load")]
    [InlineData("table-one | by=left | columns=load", "table-one | by=right | columns=load", "regression | formula=load ~ either + sex")]
    public async Task Ask_AQuestionThatCompletesACombination_IsAnsweredOnceThatOwnerApproves(params string[] questions)
    {
        foreach (string earlier in questions[..^1])
        {
            await Sites.AskAsync(earlier);
        }

        Assert.Contains("together with earlier answers", await Sites.RefusalAsync(questions[^1]), StringComparison.Ordinal);
        Assert.Contains("of your rows", Approve(site: 1).Disclosures![0], StringComparison.Ordinal);
        await Sites.AskAsync(questions[^1]);
        await Sites.AskAsync("table-one | by=rural | columns=load,sex");
    }

    [Theory]
    [InlineData("regression | formula=load ~ rural + infected", "regression | formula=load ~ rural + sex + left")]
    [InlineData("table-one | by=infected | columns=load", "table-one | by=treated | columns=sex")]
    [InlineData("table-one | by=infected | columns=load | level=audited", "table-one | by=treated | columns=load")]
    public async Task Ask_QuestionsThatExposeNobody_AreAnswered(params string[] questions)
    {
        foreach (string question in questions)
        {
            await Sites.AskAsync(question);
        }

        Assert.All(Sites.Rows.Index(), site => Assert.Empty(Sites.SourceOf(site.Index).Approvals.All));
    }

    /// <summary>Sites skip a row that a logged question isolates, so no such question may be logged without the pooled test.</summary>
    [Theory]
    [InlineData("regression | columns=infected,treated")]
    [InlineData("survival | formula=Surv(load, infected) ~ treated")]
    [InlineData("regression | formula=dose ~ treated + load")]
    [InlineData("regression | formula=load ~ sex + strata(infected, treated)")]
    [InlineData("table-one | by=sex | columns=dose,treated")]
    public async Task Ask_AfterAQuestionThatIsolatesTheRow_IsStillRefused(string decoy)
    {
        await Sites.RefusalAsync(decoy);
        await Sites.AskAsync("table-one | by=infected | columns=load");

        Assert.Contains(
            "together with earlier",
            await Sites.RefusalAsync("table-one | by=treated | columns=load"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Regression_WithoutAFormula_SendsNoMomentBeforeItsRefusal()
    {
        await Sites.RefusalAsync("regression | columns=sick,cured");

        // Every number so far is a count, so none is the mean load of about 500.
        var sums = StudyState.In(Sites.Seen[^1].State.Content).Sums.SelectMany(round => round);
        Assert.All(sums, sum => Assert.True(double.IsInteger(sum)));
    }

    [Fact]
    public async Task Request_ForAnotherRule_ShowsAllThatItsApprovalWaives()
    {
        const string Question = "regression | formula=load ~ infected + treated";
        await Sites.AskAsync("regression | formula=load ~ sex | min-rows=20");

        // These sites are asked in turn, so the second sees the question once the first has approved it.
        await Sites.RefusalAsync(Question);
        Approve(site: 0);

        Assert.Contains("--min-rows 20", await Sites.RefusalAsync(Question), StringComparison.Ordinal);
        Assert.Equal(Risk.High, Assert.Single(Sites.SourceOf(1).Approvals.All).Ask.Summary!.Worst.Risk);
        Assert.Contains(
            "singles out 1 of your rows",
            Assert.Single(Sites.SourceOf(1).Approvals.All).Ask.Disclosures![^1],
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("table-one | by=infected | columns=load", "table-one | by=twice | columns=load", 1, "medium")]
    [InlineData("regression | formula=load ~ sex | min-rows=20", "regression | formula=load ~ left", 0, "high")]
    public async Task Request_ForAQuestion_HasTheRiskOfItsFirstFinding(string first, string second, int site, string risk)
    {
        await Sites.AskAsync(first);

        await Sites.RefusalAsync(second);

        var request = Assert.Single(Sites.SourceOf(site).Approvals.All);
        Assert.Equal(risk, $"{request.Ask.Summary!.Worst.Risk}".ToLowerInvariant());
        Assert.Contains($"Finding 1, {risk} risk:", request.Ask.Details);
    }

    [Fact]
    public async Task Approval_AfterAnotherAnswerMakesItRevealMore_IsAskedAgain()
    {
        const string Question = "table-one | by=treated | columns=load";
        await Sites.AskAsync("table-one | by=sex | columns=load | min-rows=20");
        for (int site = 0; site < 3; site++)
        {
            await Sites.RefusalAsync(Question);
            Approve(site);
        }

        await Sites.AskAsync("table-one | by=infected | columns=load | min-rows=20");
        await Sites.RefusalAsync(Question);

        Assert.Contains("reveal load of 1 of your rows", Approve(site: 1).Disclosures![0], StringComparison.Ordinal);
        await Sites.AskAsync(Question);
    }

    [Fact]
    public async Task Ask_AfterTheTableChangedOrADenial_IsRefusedAgain()
    {
        const string Question = "table-one | by=treated | columns=load";
        await Sites.AskAsync("table-one | by=infected | columns=load");
        await Sites.RefusalAsync(Question);
        var request = Approve(site: 1);
        Sites.Rows[1].AddRange(Sites.Rows[0].Take(50));

        Assert.Contains("demofl approve", await Sites.RefusalAsync(Question), StringComparison.Ordinal);
        Sites.SourceOf(1).Approvals.Decide(Sites.SourceOf(1).Approvals.Find(request)!, RequestState.Denied);
        Assert.Contains("has denied", await Sites.RefusalAsync(Question), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Statistics_ColumnsOneRowApart_WithholdTheirCorrelations()
    {
        Assert.Contains(
            "correlations",
            (await Sites.AskAsync("statistics level=audited")).Tables.Where(t => t.Rows.Count > 0).Select(t => t.Name)
        );
        Assert.DoesNotContain("correlations", (await Sites.AskAsync("statistics")).Tables.Where(t => t.Rows.Count > 0).Select(t => t.Name));
    }

    [Fact]
    public async Task TableOne_AtStrictWithGaps_WarnsOfCompleteCases()
    {
        Sites.Rows[0].AddRange(Enumerable.Repeat("no,no,no,0,0,no,no,no,no,f,,0", 40));

        var result = await Sites.AskAsync("table-one | columns=sex,load");

        var warning = Assert.Single(result.Diagnostics, found => found.Code != "quartiles-coarse");
        Assert.Contains("complete cases", warning.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Preview_ModelsOneRowApart_NamesTheQuestionsAndColumns()
    {
        Sites.Rows[0].Add("no,no,no,0,0,no,no,no,no,f,,0");
        (string, StudyQuestion)[] plan =
        [
            ("baseline", QuestionOf("table-one | by=left | columns=sex,rural,load | level=audited")),
            ("adjusted", QuestionOf("regression | formula=load ~ sex + rural | level=audited")),
        ];

        Assert.Equal(
            ["'baseline' and 'adjusted' together reveal sex and rural of 1 of your rows."],
            DisclosureFinding.KeysOf(new DisclosurePreview(Sites.SourceOf(0), plan, default).Findings()).Take(1)
        );
    }

    [Fact]
    public void IsolatedBy_DrawnMatrices_AreTheRowsOfTheHatMatrix()
    {
        var random = new Random(3);
        for (int width = 1; width <= 11; width++)
        {
            var x = CreateMatrix.Dense(600, width, (row, column) => random.NextDouble() * (row == 50 * column ? 8 * column : 1));
            var hat = (x * x.PseudoInverse()).Diagonal();
            double[][] columns = [.. x.EnumerateColumns().Select(column => (double[])[.. column, .. new double[RowMatrix.Block]])];
            var matrix = new RowMatrix(600, width, first => Array.ConvertAll(columns, c => c[first..(first + RowMatrix.Block)]), default);

            Assert.Equal(
                Enumerable.Range(0, 600).Where(row => hat[row] >= 0.9),
                matrix.IsolatedBy(new Projection(matrix.Gram())).Select(found => found.Row)
            );
        }
    }

    private static IEnumerable<string> RowsOf(int site)
    {
        var random = new Random(site);
        for (int i = 0; i < 200; i++)
        {
            bool isOdd = site == 1 && i == 0;
            bool infected = i % 2 == 0;
            int side = random.Next(3);
            bool treated = infected && !isOdd,
                twice = treated && !(site == 1 && i == 2);
            bool either = (side > 0) ^ (site == 1 && i == 7),
                rural = site == 1 ? i == 9 : random.Next(2) == 0;
            yield return $"{Word(infected)},{Word(treated)},{Word(twice)},{(infected ? 1 : 0)},{(treated ? 1 : 0)},{Word(side == 1)},"
                + $"{Word(side == 2)},{Word(either)},{Word(rural)},{"fm"[random.Next(2)]},{random.Next(100, 900)},{(infected ? 5 : 0)}";
        }

        static string Word(bool holds) => holds ? "yes" : "no";
    }

    private StudyQuestion QuestionOf(string job) => ((StudyTask)Sites.ValuesOf(job).Task).QuestionOf(Sites.ValuesOf(job));

    private Ask Approve(int site)
    {
        var requests = Sites.SourceOf(site).Approvals;
        var request = Assert.Single(requests.All, other => other.Ask.Kind != AskKind.Cohort);
        requests.Decide(request, RequestState.Approved);
        return request.Ask;
    }
}
