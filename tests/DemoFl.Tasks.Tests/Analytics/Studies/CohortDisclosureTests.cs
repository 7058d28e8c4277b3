using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Learning;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Filters and expressions cannot single out a patient unnoticed.</summary>
[Slow]
public sealed class CohortDisclosureTests : InMemoryFolderTests
{
    private const string Fixed = "where=age >= 35 | complete=arm,age,marker,time,died | derive=m = log(marker); t = log(time)";

    private Hospitals Sites => field ??= Trial.In(Folder);

    private double[][] Stored => StudyState.In(Sites.Seen[^1].State.Content).Sums;

    [Theory]
    [InlineData("audited")]
    [InlineData("strict")]
    public async Task Ask_AFilterForOnePatient_IsRefusedAndStoresNoCount(string level)
    {
        string refusal = await Sites.RefusalAsync(Approved($"table-one | columns=score | where=age == 99 | level={level}"));

        Assert.StartsWith("too few rows", refusal, StringComparison.Ordinal);
        Assert.Equal(
            [
                [0],
                [0],
            ],
            Stored
        );
    }

    [Fact]
    public async Task Ask_FiltersOnePatientApartAtStrict_IsRefusedBeforeAnybodyAnswers()
    {
        await Sites.AskAsync(Approved("table-one | columns=score | where=age > 50"));
        string refusal = await Sites.RefusalAsync(Approved("regression | formula=score ~ arm | where=age > 50 and age != 99"));

        Assert.Contains("differs in fewer than 10 rows", refusal, StringComparison.Ordinal);
        Assert.Equal(0, Sites.Answers);
    }

    [Theory]
    [InlineData("table-one | columns=score | where=")]
    [InlineData("table-one | columns=score | by=")]
    [InlineData("cox | formula=Surv(time, died) ~ old + score | derive=old = ")]
    public async Task Ask_GroupsOnePatientApartAtAudited_IsFlagged(string question)
    {
        await Sites.AskAsync("table-one | columns=score | where=age > 50 | level=audited");
        await Sites.AskAsync($"{question}age > 50 and age != 99 | level=audited");

        Assert.Equal(new(Question: 1, Rows: 1, Sites: 0), Assert.Single(Sites.QuestionsAt(0)[1].Flags, flag => flag.Question != 2));
        Assert.Empty(Sites.QuestionsAt(1)[1].Flags);
    }

    [Fact]
    public async Task Ask_OneCohortAtStrict_AnswersEveryQuestionOnItsRows()
    {
        Approved($"table-one | {Fixed}");
        (string Question, string Table, string Column)[] questions =
        [
            ("table-one | by=arm", "numbers", "mean"),
            ("regression | formula=died ~ arm * age", "coefficients", "coefficient"),
            ("regression | formula=died ~ log(marker) + offset(t) | family=poisson", "coefficients", "std. error"),
            ("survival | formula=Surv(time, died) ~ arm", "tests", "statistic"),
            ("cox | formula=Surv(time, died) ~ arm + m", "coefficients", "coefficient"),
        ];
        foreach (var (question, table, column) in questions)
        {
            var strict = await Sites.AskAsync($"{question} | {Fixed}");
            var audited = await Sites.AskAsync($"{question} | {Fixed} | level=audited");
            Assert.Equal(audited.Column(table, column), strict.Column(table, column));
            Assert.Equal(("strict", (long?)audited.Details["rows"]), ((string?)strict.Details["level"], (long?)strict.Details["rows"]));
        }
    }

    [Theory]
    [InlineData("table-one | columns=age + (age == 99) * time", "must be listed in the cohort")]
    [InlineData("table-one | by=age > 60", "must be listed in the cohort")]
    [InlineData("regression | formula=died ~ arm | weights=age", "must be listed in the cohort")]
    [InlineData("regression | formula=died ~ arm + offset(age)", "must be listed in the cohort")]
    [InlineData("regression | formula=died ~ score", "the cohort does not list this column")]
    public async Task Answer_AVariableOutsideTheCohort_IsRefusedByTheNode(string question, string reason)
    {
        // The server's own check is bypassed.
        var asked = QuestionOf(Approved($"{question} | {Fixed}"));
        var state = StudyState.Of(asked).ToState();
        var refusal = await Assert.ThrowsAsync<NoAnswerException>(() =>
            Sites.SumAsync([new StudyParty(() => Sites.SourceOf(0), 10)], Sites.OrderOf(new(asked.Subject, state.Hash, 1)), state)
        );

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_AChangedOrRevokedCohort_NeedsApproval()
    {
        string question = Approved($"table-one | {Fixed}");
        var approvals = OwnerFiles.Beside(Sites.SourceOf(0).Book);

        Assert.Contains("must approve", await Sites.RefusalAsync($"{question}; x = (age == 99) * time"), StringComparison.Ordinal);
        Assert.Contains(
            "age == 99",
            approvals.OfKind(AskKind.Cohort).Single(cohort => cohort.State == RequestState.Pending).Ask.Terms,
            StringComparison.Ordinal
        );
        approvals.Decide(approvals.OfKind(AskKind.Cohort).Single(cohort => cohort.State == RequestState.Approved), RequestState.Pending);
        Assert.Contains("must approve", await Sites.RefusalAsync(question), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("table-one | level=audited", "table-one-strict", "contradicts its question")]
    [InlineData("survival | formula=Surv(time, died) ~ 1", "cox-strict", "contradicts its question")]
    [InlineData("table-one | min-rows=3", null, "this owner's minimum is 10")]
    [InlineData("cox | formula=Surv(time, died) ~ arm + offset(30 * (age == 99)) | level=audited", null, "one row dominates")]
    [InlineData("regression | formula=score ~ 1 | weights=1 + 1e9 * (age == 99) | level=audited", null, "one row dominates")]
    [InlineData("regression | formula=score ~ I(1 * (age == 99)) | level=audited", null, "too few rows")]
    [InlineData("regression | formula=I(score * (age == 99)) ~ 1 | level=audited", null, "too few rows")]
    public async Task Ask_AroundAGuard_IsRefused(string question, string? subject, string reason) =>
        Assert.Contains(reason, await Sites.RefusalAsync(question, subject), StringComparison.Ordinal);

    [Fact]
    public async Task Ask_RowsOfOneSiteOnly_IsRefused()
    {
        Sites.Rows[0] = Sites.Rows[0].ConvertAll(row => row.Replace(",III,", ",IV,", StringComparison.Ordinal));

        Assert.Contains(
            "at one site",
            await Sites.RefusalAsync("table-one | where=stage == 'IV' | level=audited"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task TableOne_ARareCategory_IsMergedAndItsCountNeverStored()
    {
        Sites.Rows[0].AddRange(Enumerable.Repeat("0,a,IV,50,1,1,2020-01-01,1,1,2020-01-02,0,1", 7));
        var result = await Sites.AskAsync("table-one | columns=stage | level=audited");

        Assert.Contains("III + IV of 'stage' are merged", Assert.Single(result.Diagnostics.WarningTexts()), StringComparison.Ordinal);
        Assert.Equal((3, 457), (result.Column("categories", "n").Length, result.Column("categories", "n").Sum()));
        Assert.DoesNotContain(7, Stored.SelectMany(sum => sum));
    }

    [Fact]
    public async Task Survival_AtAudited_StoresNoTimeBeyondTheCurve()
    {
        var result = await Sites.AskAsync("survival | formula=Surv(time, died) ~ 1 | step=1 | level=audited");

        Assert.Single(Stored.MaxBy(sums => sums.Length)!.Skip(Exits.Cells / 2 * result.Tables[0].Rows.Count), count => count > 0);
    }

    [Fact]
    public async Task Survival_AtStrict_HasTenEventsInEveryInterval()
    {
        var result = await Sites.AskAsync(Approved("survival | formula=Surv(time, died) ~ 1 | step=1"));
        double[] events = result.Column("survival", "events")[1..];

        Assert.InRange(events.Length, 3, 20);
        Assert.All(events.Append(result.Column("groups", "events")[0] - events.Sum()), count => Assert.True(count >= 10, $"{count}"));
    }

    private StudyQuestion QuestionOf(string job) => ((StudyTask)Sites.ValuesOf(job).Task).QuestionOf(Sites.ValuesOf(job));

    private string Approved(string job)
    {
        string terms = Cohort.TermsOf(QuestionOf(job))!;
        foreach (var approvals in Sites.Rows.Select((_, site) => OwnerFiles.Beside(Sites.SourceOf(site).Book)))
        {
            approvals.Submit(Ask.OfCohort(terms));
            approvals.Decide(Ask.OfCohort(terms), RequestState.Approved);
        }

        return job;
    }
}
