using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Statistics;

/// <summary>Federated statistics equal a naive computation on the pooled rows.</summary>
[Slow]
public sealed class TableStatisticsTests : InMemoryFolderTests
{
    private const int Age = 0,
        Dose = 1,
        Pain = 2,
        Smokes = 3,
        Visits = 4;

    private static readonly TableSchema Schema = new([
        new SchemaField("age", FieldType.Integer),
        new SchemaField("dose", FieldType.Number),
        new SchemaField("pain", FieldType.Category) { Levels = ["little", "some", "much"] },
        new SchemaField("smokes", FieldType.YesNo) { Levels = ["no", "yes"] },
        new SchemaField("visits", FieldType.Integer),
        new SchemaField("note", FieldType.Text),
    ]);

    private readonly double[][] _rows = [.. Rows(seed: 5, count: 4_000)];

    [Fact]
    public async Task Run_OverThreeOwners_GivesWhatPooledRowsGive()
    {
        var statistics = await PlayOf(_rows).AskAsync(crossed: (Pain, Smokes));

        Assert.Equal(new RowCount(_rows.Length, true), statistics.Rows);
        foreach (int field in new[] { Age, Dose, Visits })
        {
            var found = statistics.Fields[field];
            double[] values = [.. _rows.Select(r => r[field]).Where(v => !double.IsNaN(v))];
            double mean = values.Average(),
                deviation = Math.Sqrt(values.Sum(v => (v - mean) * (v - mean)) / (values.Length - 1));
            Assert.Equal(new RowCount(values.Length, true), found.Values);
            Assert.Equal(new RowCount(_rows.Length - values.Length, true), found.Missing);
            Assert.Equal(mean, found.Mean!.Value, 1e-9);
            Assert.Equal(deviation, found.Deviation!.Value, 1e-9);
            Assert.All(found.Cells, c => Assert.Equal(new RowCount(values.Count(v => v >= c.From && v < c.To), true), c.Rows));
            Assert.Equal(values.Length, found.Cells.Sum(c => c.Rows.Rows));
        }

        foreach (int field in new[] { Pain, Smokes })
        {
            Assert.Equal(
                Schema.Fields[field].Levels.Select((_, level) => new RowCount(_rows.Count(r => r[field] == level), true)),
                statistics.Fields[field].Cells.Select(c => c.Rows)
            );
        }

        var crossed = Assert.Single(statistics.Crossed);
        for (int pain = 0; pain < 4; pain++)
        {
            for (int smokes = 0; smokes < 3; smokes++)
            {
                Assert.Equal(
                    new RowCount(_rows.Count(r => LevelOf(r[Pain], 3) == pain && LevelOf(r[Smokes], 2) == smokes), true),
                    crossed.Cells[pain][smokes]
                );
            }
        }
    }

    [Theory]
    [InlineData(0.05)]
    [InlineData(0.25)]
    [InlineData(0.5)]
    [InlineData(0.9)]
    public async Task Quantile_OfAnyShare_IsAtMostOneCellOff(double share)
    {
        var statistics = await PlayOf(_rows).AskAsync();
        foreach (int field in new[] { Age, Dose })
        {
            double[] values = [.. _rows.Select(r => r[field]).Where(v => !double.IsNaN(v)).Order()];
            double exact = values[(int)(share * values.Length)],
                found = statistics.Fields[field].Quantile(share)!.Value;
            var cells = statistics.Fields[field].Cells;
            int index = Array.FindIndex([.. cells], c => exact < c.To);
            Assert.InRange(found, cells[Math.Max(0, index - 1)].From, cells[Math.Min(index + 1, cells.Length - 1)].To);
            Assert.InRange(cells.Length, 30, 130);
        }
    }

    [Fact]
    public async Task Correlations_AreThoseOfRowsThatHaveAllColumns()
    {
        var correlations = (await PlayOf(_rows).AskAsync()).Correlations!;

        Assert.Equal(["age", "dose", "visits"], correlations.Fields.Select(f => f.Name));
        double[][] rows = [.. _rows.Where(r => !double.IsNaN(r[Age]) && !double.IsNaN(r[Dose]) && !double.IsNaN(r[Visits]))];
        Assert.Equal((rows.Length, 0), ((int)correlations.Rows, correlations.LeftOut));
        int[] fields = [Age, Dose, Visits];
        for (int one = 0; one < 3; one++)
        {
            for (int other = 0; other < 3; other++)
            {
                Assert.Equal(Pearson(rows, fields[one], fields[other]), correlations.Values[one][other], 1e-9);
            }
        }
    }

    /// <summary>Sums of integers are exact, however large; in doubles, x^2 would have lost its last digits here.</summary>
    [Fact]
    public async Task Deviation_OfNumbersFarFromZero_IsExact()
    {
        double[][] rows = [.. _rows.Select(r => (double[])[1_600_000_000 + r[Visits], .. r[1..]])];
        double[] values = [.. rows.Select(r => r[Age])];
        double mean = 1_600_000_000 + _rows.Average(r => r[Visits]),
            deviation = Math.Sqrt(_rows.Sum(r => Math.Pow(r[Visits] - (mean - 1_600_000_000), 2)) / (values.Length - 1));
        var age = (await PlayOf(rows).AskAsync()).Fields[Age];
        Assert.Equal(deviation, age.Deviation!.Value, 1e-9);
    }

    [Fact]
    public async Task Run_NoisedOnly_HasCountsThatAreNearAndNothingExact()
    {
        var play = PlayOf(_rows);
        var statistics = await play.AskAsync(isNoised: true, crossed: (Pain, Smokes));
        Assert.Equal(4, play.Seen.Count);
        Assert.False(statistics.Rows.IsExact);
        Assert.InRange(statistics.Rows.Rows, _rows.Length - 40, _rows.Length + 40);
        Assert.All(statistics.Fields, f => Assert.DoesNotContain(f.Cells, c => c.Rows.IsExact));
        Assert.Null(statistics.Fields[Age].Mean);
        Assert.Null(statistics.Correlations);
        Assert.InRange(statistics.Fields[Age].Quantile(0.5)!.Value, 45, 65);
    }

    [Fact]
    public async Task Run_OfHardlyAnyRows_OpensNothingExact()
    {
        var statistics = await PlayOf(_rows[..12]).AskAsync();
        Assert.False(statistics.Rows.IsExact);
        Assert.All(statistics.Fields, f => Assert.False(f.Values.IsExact || f.Mean is not null || f.Cells.Any(c => c.Rows.IsExact)));
    }

    private StatisticsOwners PlayOf(double[][] rows)
    {
        var play = new StatisticsOwners(Folder, Schema);
        foreach (var part in rows.Index().GroupBy(r => r.Index % 7 % 3))
        {
            play.Join($"owner{part.Key}", part.Select(r => r.Item));
        }

        return play;
    }

    private static int LevelOf(double value, int missing) => double.IsNaN(value) ? missing : (int)value;

    private static double Pearson(double[][] rows, int one, int other)
    {
        double mean = rows.Average(r => r[one]),
            otherMean = rows.Average(r => r[other]);
        return rows.Sum(r => (r[one] - mean) * (r[other] - otherMean))
            / Math.Sqrt(rows.Sum(r => Math.Pow(r[one] - mean, 2)) * rows.Sum(r => Math.Pow(r[other] - otherMean, 2)));
    }

    /// <summary>Rows with every cell large enough to be revealed, including the 5 % of missing doses.</summary>
    private static IEnumerable<double[]> Rows(int seed, int count)
    {
        var random = new Random(seed);
        for (int i = 0; i < count; i++)
        {
            double age = random.Next(20, 91);
            yield return
            [
                random.Next(12) == 0 ? double.NaN : age,
                random.Next(20) == 0 ? double.NaN : (age * 0.731) + (random.NextDouble() * 30),
                random.Next(10) == 0 ? double.NaN : random.Next(3),
                random.Next(8) == 0 ? double.NaN : random.Next(2),
                random.Next(30),
                double.NaN,
            ];
        }
    }
}
