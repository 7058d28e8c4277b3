using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Statistics;

/// <summary>No exact value, and no difference of two, may expose a person or an owner.</summary>
[Slow]
public sealed class DisclosureTests : InMemoryFolderTests
{
    private const int Age = 0,
        Score = 1,
        Ward = 2,
        Sick = 3;

    private static readonly TableSchema Schema = new([
        new SchemaField("age", FieldType.Integer),
        new SchemaField("score", FieldType.Number),
        new SchemaField("ward", FieldType.Category) { Levels = ["a", "b", "c", "d"] },
        new SchemaField("sick", FieldType.YesNo) { Levels = ["no", "yes"] },
    ]);

    private readonly StatisticsOwners _play;
    private readonly List<double[]>[] _tables;

    public DisclosureTests()
    {
        var random = new Random(11);
        _play = new StatisticsOwners(Folder, Schema);
        _tables =
        [
            .. Enumerable
                .Range(0, 3)
                .Select(_ =>
                    Enumerable
                        .Range(0, 400)
                        .Select(i => (double[])[20 + random.Next(60), Math.Round(random.NextDouble() * 10, 3), i % 3, i % 2])
                        .ToList()
                ),
        ];
    }

    /// <summary>Ward d has one patient. That count is neither revealed nor derivable from the total.</summary>
    [Fact]
    public async Task Levels_OneRowOfARareOne_IsNotLeftByTheOthers()
    {
        _tables[1][7][Ward] = 3;
        var ward = (await AskAsync()).Fields[Ward];

        Assert.False(ward.Cells[3].Rows.IsExact);
        Assert.True(ward.Values.IsExact);
        Assert.True(ward.Cells.Where(c => !c.Rows.IsExact).Sum(c => Truth(Ward, c.Label)) >= 10);
        Assert.Contains(ward.Cells, c => c.Rows.IsExact);
        Assert.DoesNotContain(_play.Seen[^1].Sum, word => word == 1);
    }

    [Fact]
    public async Task Levels_ThatNobodyHas_CannotBeToldFromRareOnes() =>
        Assert.False((await AskAsync()).Fields[Ward].Cells[3].Rows.IsExact);

    /// <summary>A ward's only healthy patient could be inferred from the other cells.</summary>
    [Fact]
    public async Task Crossed_WithOneRowInACell_OpensNoCell()
    {
        foreach (double[] row in _tables.SelectMany(t => t).Where(r => r[Ward] == 1))
        {
            row[Sick] = 1;
        }

        _tables[0].First(r => r[Ward] == 1)[Sick] = 0;
        Assert.All((await AskAsync(crossed: (Ward, Sick))).Crossed[0].Cells.SelectMany(c => c), c => Assert.False(c.IsExact));
    }

    /// <summary>All values but one are 0, so the mean and each cross product would reveal that one.</summary>
    [Fact]
    public async Task Moments_OfAColumnWithOneNumberThatIsNotZero_StayClosed()
    {
        foreach (double[] row in _tables.SelectMany(t => t))
        {
            row[Score] = 0;
        }

        _tables[2][9][Score] = 71.25;
        var statistics = await AskAsync();
        Assert.Null(statistics.Fields[Score].Mean);
        Assert.Null(statistics.Correlations);
        Assert.NotNull(statistics.Fields[Age].Mean);
    }

    /// <summary>
    /// One patient's score is missing, so the sums of ages over all and over complete rows would differ by that patient's age.
    /// </summary>
    [Fact]
    public async Task Correlations_WhereOneRowLacksAColumn_AreNotOfAllOthers()
    {
        _tables[0][5][Score] = double.NaN;
        var statistics = await AskAsync();

        Assert.True(statistics.Correlations!.LeftOut >= 10);
        Assert.True(statistics.Fields[Age].Values.Rows - statistics.Correlations.Rows > 10);
        Assert.Equal(1, statistics.Correlations.Values[0][0], 1e-12);
    }

    [Fact]
    public async Task Cells_OfNumbers_HaveAtLeastTenRowsEach()
    {
        _tables[0][0][Age] = 117;
        var statistics = await AskAsync();
        Assert.All(statistics.Fields[Age].Cells, c => Assert.InRange(c.Rows.Rows, 10, 1_200));
        Assert.Equal(1_200, statistics.Fields[Age].Cells.Sum(c => c.Rows.Rows));
    }

    /// <summary>The disclosure log requires the same parties: the second answer would differ by the third owner's rows.</summary>
    [Fact]
    public async Task Ask_AgainWithoutOneOwner_IsRefusedByTheOthers()
    {
        Join();
        await _play.AskAsync();
        _play.Sites.Leave(2);
        Assert.Contains("query exactly the same parties", await RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_AgainWithOnePatientMore_IsRefused()
    {
        var paths = Join();
        await _play.AskAsync();
        _play.Write(paths[1], _tables[1].Append([99, 1, 0, 0]));
        Assert.Contains("in fewer than 10 rows", await RefusalAsync(), StringComparison.Ordinal);
        Assert.False((await _play.AskAsync(isNoised: true)).Rows.IsExact);
    }

    [Fact]
    public async Task Ask_TheSameAgain_IsAnsweredTheSameWithTheSameNoise()
    {
        Join();
        await _play.AskAsync();
        long[] first = _play.Seen[1].Sum;
        await _play.AskAsync();
        Assert.Equal(first, _play.Seen[1].Sum);
    }

    [Fact]
    public async Task Ask_ForFewerRowsThanAnOwnerAllows_IsRefused()
    {
        Join();
        _play.Join("careful", _tables[0], least: 25);
        Assert.Contains("--min-rows 25", await RefusalAsync(), StringComparison.Ordinal);
    }

    /// <summary>A server that allows dropouts could omit one party and repeat the query.</summary>
    [Fact]
    public async Task Ask_ForExactSumsWithDropouts_IsRefused()
    {
        Join();
        await _play.AskAsync();
        var run = new TableStatisticsRun();
        foreach (var round in _play.Seen)
        {
            var state = StatisticsState.In(round.Before.Content);
            var question = (Protocol.SubjectQuestion)((Protocol.NextStep.Ask)run.Next(state.ToState())).Question;
            if (state.Stage is StatisticsStage.Fine or StatisticsStage.Exact)
            {
                Assert.NotEmpty(question.Exactly);
                var order = _play.Sites.OrderOf(question.Terms, dropouts: 1);
                await Assert.ThrowsAsync<NoAnswerException>(() => _play.Sites.SumAsync(order, round.Before));
            }
        }
    }

    /// <summary>The noisy counts determine the revealed values; a request for more is refused.</summary>
    [Fact]
    public async Task Ask_ForMoreThanNoisyCountsAllow_IsRefused()
    {
        Join();
        await _play.AskAsync();
        var state = _play.Seen[^1].Before;
        var question = (Protocol.SubjectQuestion)((Protocol.NextStep.Ask)new TableStatisticsRun().Next(state)).Question;
        var more = _play.Sites.OrderOf(question.Terms with { Length = question.Terms.Length + 1 });
        await Assert.ThrowsAsync<NoAnswerException>(() => _play.Sites.SumAsync(more, state));
    }

    private async Task<TableStatistics> AskAsync(params (int, int)[] crossed)
    {
        Join();
        return await _play.AskAsync(crossed: crossed);
    }

    private string[] Join() => [.. _tables.Select((table, i) => _play.Join($"owner{i}", table))];

    private async Task<string> RefusalAsync() => (await Assert.ThrowsAsync<NoAnswerException>(() => _play.AskAsync())).Message;

    private int Truth(int field, string level) =>
        _tables.SelectMany(t => t).Count(r => Schema.Fields[field].Levels[(int)r[field]] == level);
}
