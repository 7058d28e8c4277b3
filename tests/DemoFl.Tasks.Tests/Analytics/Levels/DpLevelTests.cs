using System.Globalization;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>The sensitivity and the intervals of statistics and histograms at level dp.</summary>
public sealed class DpLevelTests(ITestOutputHelper output) : InMemoryFolderTests
{
    private Hospitals Sites => field ??= new(Folder);

    /// <summary>The rows include a planted patient, the worst case of the moments, a missing target and cells that violate the schema.</summary>
    [Theory]
    [InlineData("statistics epsilon=1 cross=job,sex")]
    [InlineData("histogram epsilon=1 column=age range=0,100")]
    public async Task Answers_OfNeighbouringTables_DifferOnlyWithinTheSensitivity(string job)
    {
        string[] rows =
        [
            "120,48213,mayor,m,100",
            "51.2,,cook,f,42.7",
            "50,,cook,f,",
            "1e30,-1e30,king,x,-5",
            "old,?,,,n/a",
            "-3,0,nurse,m,0",
        ];
        List<(long[] Sum, Protocol.Hash256 Request)> runs = [];
        foreach (string row in rows)
        {
            Sites.Rows[1][40] = row;
            Assert.Equal("dp", (string?)(await Sites.AskAsync(job)).Details["level"]);
            Assert.Equal((2, 3), (Sites.Seen.Count, Sites.Answers));
            runs.Add((Sites.Seen[1].Sum, Sites.Seen[0].State.Hash));
        }

        Assert.Single(runs.Select(run => (run.Request, run.Sum.Length, run.Sum[0])).Distinct());
        double largest = runs.SelectMany(_ => runs, (a, b) => Math.Sqrt(a.Sum.Zip(b.Sum, (x, y) => Math.Pow(x - y, 2)).Sum())).Max();
        Assert.InRange(largest / GaussianRounds.Sensitivity, 0.98, 1);
    }

    [Fact]
    public async Task Intervals_Of1000Draws_CoverTheTruthIn93To97Percent()
    {
        const string Job = "statistics epsilon=1 cross=job,sex";
        var sites = new Hospitals(Folder, rows: 2000);
        await sites.AskAsync(Job);
        var exact = PrivateQuery.In(sites.Seen[^1].State.Content);
        var rules = JobFactory.Make(sites.ValuesOf(Job)).Rules;
        Assert.Equal(1, PrivacyLoss.Of(GaussianRounds.Cost(rules.Noise!, 1)).EpsilonAt(1e-5), 0.01);
        var noise = new DiscreteGaussian(rules.Noise!.Deviation);
        var draws = new RandomDraws(new Random(1).NextBytes);
        long Noisy(long sum) => sum + Enumerable.Range(0, rules.Leaders).Sum(_ => noise.Draw(draws));
        var runs = Enumerable
            .Range(0, 1000)
            .Select(_ => new PrivateEstimates(exact with { Sum = Array.ConvertAll(exact.Sum!, Noisy) }))
            .ToList();
        int Covered(double truth, Func<PrivateEstimates, PrivateEstimates.Interval> of) =>
            runs.Select(of).Count(i => i.Low <= truth && truth <= i.High);

        double[] ages =
        [
            .. sites.Rows.SelectMany(site => site).Select(row => double.Parse(row.Split(',')[0], CultureInfo.InvariantCulture)).Order(),
        ];
        double mean = ages.Average(),
            deviation = Math.Sqrt(ages.Sum(age => Math.Pow(age - mean, 2)) / (ages.Length - 1));
        int[] covered =
        [
            Covered(6000, run => run.Rows),
            Covered(3000, run => run.Counts(AnswerPart.Levels, 3)[0]),
            Covered(1002, run => run.Counts(AnswerPart.Crossed, 0)[0]),
            Covered(ages.Count(age => age is >= 30 and < 40), run => run.Counts(AnswerPart.Numbers, 0)[3]),
            Covered(mean, run => run.Moments(0)!.Value.Mean),
            Covered(deviation, run => run.Moments(0)!.Value.Deviation),
        ];
        output.WriteLine($"Covered, of 1,000 (rows, category, cross cell, bin, mean, sd): {string.Join(", ", covered)}");
        Assert.All(covered, count => Assert.InRange(count, 930, 970));
        Assert.All([0.05, 0.5, 0.75], p => Assert.InRange(Covered(ages[(int)(p * ages.Length)], run => run.Quantile(0, p)), 950, 1000));
        Assert.Equal((30, 40), (runs[0].Quantile(0, 0.25).Low, runs[0].Quantile(0, 0.25).High));
    }
}
