using DemoFl.Analytics.Disclosure;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>The rules of level strict.</summary>
public sealed class StrictLevelTests : InMemoryFolderTests
{
    private Hospitals Sites => field ??= new(Folder);

    [Theory]
    [InlineData(0, "strict", @"; (few or none|~([5-9]|\d\d)) left out")]
    [InlineData(40, "strict", @"; ~\d+ left out")]
    [InlineData(0, "audited", "; 0 left out")]
    public async Task TableOne_MissingRows_AreCountedUnlessNoiseExplainsThem(int missing, string level, string expected)
    {
        var sites = new Hospitals(Folder) { KeepsBooks = false };
        sites.Rows[0].AddRange(Enumerable.Repeat(",,cook,f,50", missing));

        Assert.Matches(expected, string.Join(' ', (await sites.AskAsync($"table-one columns=age level={level}")).Notes));
    }

    [Fact]
    public async Task Statistics_APlantedPatient_ShowsInNoExactSum()
    {
        Sites.Rows[1].Add("50,48213,mayor,m,50");
        var result = await Sites.AskAsync("statistics cross=job,sex");
        var plan = new StatisticsPlan(StatisticsState.In(Sites.Seen[^1].State.Content));

        // A flag for a non-empty cell would be a random word.
        Assert.All(WordsOf(..^1), word => Assert.InRange(word, -50, 500));
        Assert.False(plan.Parts.Has(AnswerPart.Crossed));
        Assert.Empty(plan.State.Exact[plan.Parts[AnswerPart.Moments, 1]]);
        Assert.Equal([0, 0, 150, 150], plan.State.Exact[plan.Parts[AnswerPart.Levels, 2]].Order());
        Assert.Equal("strict", (string?)result.ToJson("statistics")["level"]);
        Assert.All([result.ToText(), result.ToPage()], text =>
            Assert.Contains("3 sites; protection level strict", text, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Regression_APlantedPatient_ChangesOnlyNoisyCounts()
    {
        Sites.KeepsBooks = false;
        await Sites.AskAsync("regression columns=age,job");
        var without = Sites.Seen.ConvertAll(round => round.Sum);
        Sites.Rows[1].Add("117,,mayor,m,99.5");
        await Sites.AskAsync("regression columns=age,job");

        Assert.All(WordsOf(..3), word => Assert.InRange(word, -50, 500));
        Assert.Equal(without[3..], Sites.Seen[3..].Select(round => round.Sum));
    }

    [Theory]
    [InlineData("statistics")]
    [InlineData("regression columns=age")]
    public async Task Ask_WithAnotherSite_IsRefusedBeforeThatSiteAnswers(string job)
    {
        await Sites.AskAsync(job);
        Sites.Rows.Add(Sites.Rows[0]);
        File.Delete(Sites.SourceOf(0).Book);

        Assert.Contains("query exactly the same parties", await Sites.RefusalAsync(job), StringComparison.Ordinal);
        var log = DisclosureLogFile.Read(Sites.SourceOf(0).Book);
        Assert.Equal((0, 0), (Sites.Answers, log.Answers.Length + log.Noised.Length));
    }

    [Fact]
    public async Task Regression_AfterStatisticsAndAWithdrawal_IsRefusedBeforeAnyExactSum()
    {
        // Without a second number there are no correlations, so only the second dry run compares with the whole table.
        Sites.Rows.ForEach(site =>
            Enumerable.Range(0, site.Count).ToList().ForEach(row => site[row] = site[row][site[row].IndexOf(',')..])
        );
        await Sites.AskAsync("statistics");
        Sites.Rows[2].RemoveAt(7);
        Assert.Contains("in fewer than 10 rows", await Sites.RefusalAsync("regression columns=sex"), StringComparison.Ordinal);
        Assert.Single(Sites.QuestionsAt(0));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0")]
    public async Task Statistics_OneNewValueAmongBlanks_IsRefused(string blank)
    {
        await Sites.AskAsync("statistics");
        Sites.Rows[2].AddRange([.. Enumerable.Repeat($"{blank},,cook,f,5", 20), "77.25,,cook,f,5"]);
        Assert.Contains("empty cells and zeros do not count", await Sites.RefusalAsync("statistics"), StringComparison.Ordinal);
        Assert.Equal(0, Sites.Answers);
    }

    [Fact]
    public async Task Regression_ThatDropsRowsAtRandom_BeginsWithTheirNumberAndTheWaysOut()
    {
        Sites.Rows[0].Add("50,,cook,,50");
        await Sites.AskAsync("regression columns=age");
        Assert.Matches(
            @"^Warning: \d0 of 450 rows were dropped at random.*To use all rows, ask at level audited, "
                + @"or fix a cohort before the first question\. \[rows-dropped-at-random\]\r?\n",
            (await Sites.AskAsync("regression columns=age,sex")).ToText()
        );
    }

    [Fact]
    public async Task Statistics_AfterUnknownBins_HaveNoisyBinsAndExactMeans()
    {
        var old = await Sites.AskAsync("statistics");
        string book = Sites.SourceOf(0).Book;
        var withUnknownBins = LogMigration.WithoutTrailer(DisclosureLogFile.Read(book));
        using (var file = File.Create(book))
        {
            withUnknownBins.Write(file);
        }

        var now = await Sites.AskAsync("statistics");
        var before = old.Details["columns"]![0]!;
        var after = now.Details["columns"]![0]!;

        Assert.All(after["cells"]!.AsArray(), bin => Assert.False((bool)bin!["rows"]!["exact"]!));
        var plan = new StatisticsPlan(StatisticsState.In(Sites.Seen[^1].State.Content));
        Assert.All(plan.State.Exact[plan.Parts[AnswerPart.Numbers, 0]], word => Assert.NotInRange(word, 0, 450));
        Assert.Equal((double)before["mean"]!, (double)after["mean"]!);
        Assert.Contains("other bin edges", Assert.Single(now.Diagnostics.WarningTexts()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Statistics_AfterStrictOnes_AreRepeated() =>
        Assert.Equal((await Sites.AskAsync("statistics")).ToText(), (await Sites.AskAsync("statistics")).ToText());

    [Theory]
    [InlineData("statistics level=audited", "statistics-strict", "the query has level audited")]
    [InlineData("regression level=audited", "regression-strict", "contradicts its question")]
    public async Task Ask_AWeakerQueryThanTheGateSaw_IsRefused(string job, string subject, string reason) =>
        Assert.Contains(reason, await Sites.RefusalAsync(job, subject), StringComparison.Ordinal);

    [Theory]
    [InlineData("statistics")]
    [InlineData("regression")]
    public void Handlers_ForARoundWithoutALevel_AreNone(string task)
    {
        var dataset = new PartyDataset(_ => [], () => Sites.SourceOf(0), 10, true);

        var subjects = TaskRegistry.HandlersFor([task], dataset).Keys;

        Assert.Contains($"{task}-strict", subjects);
        Assert.DoesNotContain(task, subjects);
    }

    [Fact]
    public void Check_RowSubsets_RefusesOnlyThoseThatDifferByAFewRows()
    {
        var log = new QueryLog(Sites.SourceOf(0));
        var order = Sites.OrderOf(new("any", default, 1));
        var table = log.Read(order, "", Hospitals.ParsedSchema(), [0, 2, 3], default);
        TableQuery Of(Range rows) => new(Protection.Strict, "", 10, table, [0, 2, 3], table.All[rows]);
        log.Record(order, Of(..70));

        // The other half has nearly the same category counts.
        log.Check(order, Of(70..141));
        log.Check(order, Of(..80));
        Assert.All([0..71, 0..79, 1..70], (Range rows) => Assert.Throws<NoAnswerException>(() => log.Check(order, Of(rows))));
    }

    [Theory]
    [InlineData("regression level=dp", "task regression has no level dp and takes no epsilon. Set level to audited or strict.")]
    [InlineData("regression epsilon=1", "task training with model linear")]
    [InlineData("histogram column=age level=strict", "task histogram has no level strict. Set level to audited or dp.")]
    [InlineData("histogram column=age epsilon=1", "level dp needs public bin edges.")]
    [InlineData("histogram column=age min-rows=20", "only at level audited")]
    [InlineData("trees level=strict", "task trees has no level strict.")]
    [InlineData("statistics level=dp", "epsilon is not set")]
    [InlineData("statistics level=strict epsilon=1", "which means level dp")]
    [InlineData("statistics epsilon=1 layout=plain", "no leaders to add noise")]
    [InlineData("statistics epsilon=1 noised=true", "does not apply at level dp")]
    public void Job_WithALevelThatDoesNotFit_SaysTheWayOut(string job, string expected) =>
        Assert.Contains(expected, Assert.Throws<SettingsException>(() => Sites.ValuesOf(job)).Message, StringComparison.Ordinal);

    private long[] WordsOf(Range rounds) => [.. Sites.Seen[rounds].SelectMany(round => round.Sum)];
}
