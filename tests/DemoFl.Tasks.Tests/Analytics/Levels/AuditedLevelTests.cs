using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>Level audited answers exactly, suppresses small cells and flags differencing.</summary>
public sealed class AuditedLevelTests : InMemoryFolderTests
{
    private Hospitals Sites => field ??= new(Folder);

    [Theory]
    [InlineData("statistics level=audited")]
    [InlineData("regression level=audited columns=age,sex")]
    [InlineData("histogram level=audited column=age")]
    public async Task Ask_WithoutOneSiteAndThenOnePatient_IsAnsweredAndFlagged(string job)
    {
        await Sites.AskAsync(job);
        Sites.Rows.RemoveAt(2);
        await Sites.AskAsync(job);
        Sites.Rows[0].RemoveAt(17);
        var result = await Sites.AskAsync(job);

        Assert.Contains("299 rows", result.Title, StringComparison.Ordinal);
        Assert.Equal("audited", (string?)result.Details["level"]);
        Assert.Empty(result.Diagnostics);
        var questions = Sites.QuestionsAt(0);
        Assert.All(questions, question => Assert.Equal(("analyst", "audited"), (question.Author, question.Level)));
        Assert.Equal(
            [
                [],
                [new(1, 0, 1)],
                [new(1, 1, 1), new DifferencingFlag(2, 1, 0)],
            ],
            questions.Select(question => question.Flags)
        );
    }

    [Theory]
    [InlineData(9, 2)]
    [InlineData(10, 4)]
    public async Task Statistics_ACategory_IsExactFromMRowsOn(int mayors, int exact)
    {
        Sites.Rows[1].AddRange(Enumerable.Repeat("50,,mayor,m,50", mayors));
        await Sites.AskAsync("statistics level=audited cross=job,sex");
        var plan = new StatisticsPlan(StatisticsState.In(Sites.Seen[^1].State.Content));
        var statistics = TableStatistics.Of(plan);

        Assert.Equal(exact, statistics.Fields[2].Cells.Count(cell => cell.Rows.IsExact));
        Assert.All(plan.FineOf(AnswerPart.ScreenedCrossed).ToArray(), verdict => Assert.Equal(mayors / 10, verdict));
        Assert.All(plan.FineOf(AnswerPart.ScreenedField, 2).ToArray(), verdict => Assert.InRange(verdict, 0, 1));
    }

    [Theory]
    [InlineData(7, "job=(other)")]
    [InlineData(10, "job=mayor")]
    public async Task Regression_ACategory_HasACoefficientFromMRowsOn(int mayors, string last)
    {
        Sites.Rows[1].AddRange(Enumerable.Repeat("50,,mayor,m,50", mayors));
        var result = await Sites.AskAsync("regression level=audited columns=job");
        Assert.Equal((last, 450L + mayors), ((string?)result.Tables[0].Rows[^1][0], (long)result.Details["rows"]!));
        Assert.DoesNotContain(StudyState.In(Sites.Seen[^1].State.Content).Sums[1], count => count is 7 or 150);
    }

    [Fact]
    public async Task Regression_WithFewerThanTenRowsACoefficient_IsRefused() =>
        Assert.Contains(
            "needs 10 rows for each",
            await new Hospitals(Folder, rows: 15).RefusalAsync("regression level=audited columns=age,job,sex"),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("bins=100")]
    [InlineData("range=0,50000")]
    [InlineData("range=21,79")]
    [InlineData("range=100,200")]
    public async Task Histogram_WithAnOutlier_StoresNoSmallBin(string setting)
    {
        Sites.Rows[1].Add("48213,1,mayor,m,50");
        var bins = (await Sites.AskAsync($"histogram level=audited column=age {setting}")).Tables[0].Rows;
        Assert.Equal(451, bins.Sum(bin => (long)bin[1]!));
        Assert.DoesNotContain(HistogramState.In(Sites.Seen[^1].State.Content).Counts!, count => count is > 0 and < 10);
        Assert.Contains(
            "fewer than 10 values",
            await Sites.RefusalAsync($"histogram level=audited column=load {setting}"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Record_Subsets_FlagsOnlyCloseOnesAndSurvivesATornLine()
    {
        var log = new QueryLog(Sites.SourceOf(0));
        var order = Sites.OrderOf(new("any", default, 1));
        var table = log.Read(order, "", Hospitals.ParsedSchema(), [3], default);
        int pinned = log.Book.Head().Entries;
        foreach (var rows in (Range[])[0..70, 70..140, 0..80, 0..61])
        {
            log.Record(order, new TableQuery(Protection.Audited, $"{rows}", 10, table, [3], table.All) { Subsets = [table.All[rows]] });
            File.AppendAllText(QuestionLog.PathOf(Sites.SourceOf(0).Book), "{\"run\":");
        }

        Assert.Equal(
            [
                [],
                [],
                [],
                [new DifferencingFlag(1, 9, 0)],
            ],
            Sites.QuestionsAt(0).Select(question => question.Flags)
        );
        Assert.Equal(pinned + 4, log.Book.Head().Entries);
    }
}
