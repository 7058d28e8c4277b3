using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Truth;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Curves with few events at level strict, and hazard ratios of times with many digits.</summary>
[Slow]
public sealed class SparseCurveTests
{
    private const string Schema = """
        {"fields": [{"name": "treated", "type": "boolean"}, {"name": "months", "type": "number"},
          {"name": "died", "type": "boolean"}, {"name": "relapsed", "type": "boolean"}]}
        """;

    private static readonly StudyQuestion Ratio = new("survival", Schema, IsStrict: false, MinRows: 10)
    {
        Formula = "Surv(months, died) ~ treated",
        HazardRatio = true,
    };

    private static readonly StudyQuestion Incidence = new("survival", Schema, IsStrict: true, MinRows: 10)
    {
        Formula = "Surv(months, relapsed) ~ 1",
        Competing = "died",
    };

    [Fact]
    public void HazardRatio_MonthsWithTwoDecimals_EqualsR()
    {
        var result = StudyEngine.Run(Ratio, Sites(perMonth: 100)).Result!;

        // coxph(Surv(pmin(months, end), died & months <= end) ~ treated, robust = TRUE), where the first curve ends at end.
        Assert.Equal(177.2, result.Column("", "hazardRatioUntil")[0], 1e-9);
        Assert.Equal(-0.7567048471, result.Column("coefficients", "coefficient")[0], 1e-8);
        Assert.Equal(0.1012911253, result.Column("coefficients", "std. error")[0], 1e-8);
    }

    [Fact]
    public void HazardRatio_AGridOfSeveralRounds_StoresNoTimeBeyondACurvesEnd()
    {
        double[][][] sites = Sites(perMonth: 100);
        var before = StudyEngine.Run(Ratio, sites).State.Sums.Where(sum => sum.Length > 1_000);

        // The controls' longest time moves from the second page to the third.
        sites.SelectMany(rows => rows).Where(row => row[0] == 0).MaxBy(row => row[1])![1] = 240;
        var after = StudyEngine.Run(Ratio, sites).State.Sums.Where(sum => sum.Length > 1_000);

        Assert.Equal(before.Select(Occupied), after.Select(Occupied));

        static (int, double)[] Occupied(double[] counts) => [.. counts.Index().Where(cell => cell.Item != 0)];
    }

    [Fact]
    public void HazardRatio_NoGridHoldsTheTimes_AdvisesARoundingThatWorks()
    {
        const string Rounded = "floor(10 * months) / 10";
        StudyReplay Run(StudyQuestion question) => StudyEngine.Run(question, Sites(100.003));

        string refusal = Run(Ratio).Refusal!;
        var result = Run(Ratio with { Formula = $"Surv({Rounded}, died) ~ treated" });

        Assert.EndsWith($"'months' has too many digits for one; round it, as in {Rounded}", refusal, StringComparison.Ordinal);
        Assert.Equal(-0.7567048471, result.Result!.Column("coefficients", "coefficient")[0], 0.01);
    }

    [Fact]
    public void Incidence_70EventsAtStrict_HasAPointWithTenOnEachSide()
    {
        var result = StudyEngine.Run(Incidence, Relapses(70)).Result!;

        Assert.Empty(result.Diagnostics);
        double time = result.Column("times", "time")[0];
        var exact = StudyEngine.Run(Incidence with { IsStrict = false, Times = $"{time}" }, Relapses(70)).Result!;
        Assert.Equal(exact.Column("times", "incidence")[0], result.Column("times", "incidence")[0], 0.003);
        Assert.InRange(result.Column("incidence", "events")[1], 10, 60);
    }

    [Fact]
    public void Incidence_59EventsAtStrict_HasAPointThatEqualsR()
    {
        var result = StudyEngine.Run(Incidence with { Step = "20" }, SplitRelapses(early: 24, late: 35)).Result!;

        // summary(survfit(Surv(months, factor(relapsed + 2 * died)) ~ 1), times = 20)
        Assert.Empty(result.Diagnostics);
        Assert.Equal(20, result.Column("incidence", "time")[1]);
        Assert.Equal(0.0266666666667, result.Column("incidence", "incidence")[1], 1e-9);
        Assert.Equal(0.00537024265493, result.Column("incidence", "std. error")[1], 1e-9);
    }

    [Theory]
    [InlineData(9, 50)]
    [InlineData(50, 9)]
    [InlineData(15, 44)]
    public void Incidence_59EventsOfWhichOneSideIsNotSafelyTen_HasNoPoint(int early, int late)
    {
        var result = StudyEngine.Run(Incidence with { Step = "20" }, SplitRelapses(early, late)).Result!;

        Assert.Equal("survival-curve-empty", Assert.Single(result.Diagnostics).Code);
    }

    [Fact]
    public void Incidence_TooFewEventsForAnyPoint_SaysWhyAndItsRemedyWorks()
    {
        var warning = Assert.Single(StudyEngine.Run(Incidence, Relapses(40)).Result!.Diagnostics);

        Assert.Matches("every cause before it, and as many after it .a noisy estimate must reach 21 .*'relapsed'.*audited", warning.Text);
        Assert.Empty(StudyEngine.Run(Incidence with { IsStrict = false }, Relapses(40)).Result!.Diagnostics);
    }

    /// <summary>600 rows. The controls' times reach 180 months, and those of the treated 250.</summary>
    private static double[][][] Sites(double perMonth) =>
        BySite(600, i => [i % 2, (1 + (i * 7_919 % (i % 2 == 0 ? 17_999 : 24_989))) / perMonth, i % 5 == 0 ? 0 : 1, 0]);

    /// <summary>900 rows with times up to 120 months, of which the first few relapse and 300 others die.</summary>
    private static double[][][] Relapses(int events) => BySite(900, i => [0, 1 + (i * 37 % 120), i >= 600 ? 1 : 0, i < events ? 1 : 0]);

    /// <summary>900 rows, of which some relapse up to month 20 and some up to 40. 300 others die, and none is censored before 20.</summary>
    private static double[][][] SplitRelapses(int early, int late) => BySite(900, i => i switch
            {
                _ when i < early => [0, 1 + (i % 20), 0, 1],
                _ when i < early + late => [0, 21 + (i % 20), 0, 1],
                < 600 => [0, 20 + (i * 37 % 101), 0, 0],
                _ => [0, 1 + (i * 37 % 120), 1, 0],
            });

    private static double[][][] BySite(int rows, Func<int, double[]> rowOf) =>
        [.. Enumerable.Range(0, rows).GroupBy(i => i % 3, rowOf, (_, site) => site.ToArray())];
}
