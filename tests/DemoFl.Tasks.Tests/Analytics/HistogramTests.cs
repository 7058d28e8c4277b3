using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Analytics.Tests;

/// <summary>Histograms from query to chart, with only sums passing from the parties to the coordinator.</summary>
public sealed class HistogramTests
{
    private static readonly double[][] Tables =
    [
        [18, 31.5, 40, double.NaN],
        [40, 77],
        [],
        [30, 40, 95, 20],
    ];
    private readonly Histogram _histogram = new();

    [Fact]
    public async Task Run_WithARange_CountsEveryRowOnce()
    {
        var state = await PlayAsync(Histogram.Begin("age", 3, (20, 80)), Tables);

        Assert.Equal(
            [("below 20", 1), ("20 to 40", 3), ("40 to 60", 3), ("60 to 80", 1), ("above 80", 1), ("missing", 1)],
            _histogram.Show(state).Plot!.Bars.Select(b => (b.Label, (int)b.Value))
        );
        Assert.Equal("age, 10 rows", _histogram.Show(state).Plot!.Title);
    }

    [Fact]
    public async Task Run_WithoutARange_FindsRoundNumbersAroundTheValuesFirst()
    {
        var state = await PlayAsync(Histogram.Begin("age", 10), Tables);

        var bars = _histogram.Show(state).Plot!.Bars;
        Assert.Equal(("10 to 20", 1), (bars[0].Label, (int)bars[0].Value));
        Assert.Equal(10, bars.Sum(b => b.Value));
        Assert.DoesNotContain(bars, b =>
            b.Label.StartsWith("below", StringComparison.Ordinal) || b.Label.StartsWith("above", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(-1e-9)]
    [InlineData(1.7e18)]
    [InlineData(-273.15)]
    public async Task Run_WithoutARange_HoldsAnySingleValue(double value)
    {
        var state = await PlayAsync(
            Histogram.Begin("x", 20),
            [
                [value],
            ]
        );
        Assert.Equal(1, Assert.Single(_histogram.Show(state).Plot!.Bars).Value);
    }

    [Fact]
    public async Task Run_OfNothingButMissingValues_SaysSo()
    {
        var state = await PlayAsync(
            Histogram.Begin("x", 20),
            [
                [double.NaN, double.NaN],
            ]
        );
        Assert.Equal(new PlotBar("missing", 2), Assert.Single(_histogram.Show(state).Plot!.Bars));
    }

    /// <summary>The last edge belongs to the last bin, as in numpy's.</summary>
    [Fact]
    public async Task Run_ValuesOnEdges_GoToTheBinAbove()
    {
        var state = await PlayAsync(
            Histogram.Begin("x", 2, (0, 2)),
            [
                [0, 1, 2],
            ]
        );
        Assert.Equal([1, 2], _histogram.Show(state).Plot!.Bars.Select(b => (int)b.Value));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("{\"column\":\"x\",\"bins\":2,\"edges\":[1]}")]
    [InlineData("{\"column\":\"x\",\"bins\":2,\"edges\":[2,1]}")]
    public async Task AnswerAsync_ToSomethingElse_IsRefused(string content)
    {
        var party = new HistogramParty(_ => []);
        byte[] bytes = System.Text.Encoding.UTF8.GetBytes(content);
        await Assert.ThrowsAsync<InvalidDataException>(() =>
            party.AnswerAsync(OrderOf(new SubjectState(bytes), 4), new Content(bytes), default)
        );
    }

    [Fact]
    public void Take_ASumThatCannotBe_IsUnusable()
    {
        var state = Histogram.Begin("x", 1, (0, 1));
        var vector = new RingVector(RingWidth.Bits64, 4);
        new ExactAnswer([0, -1, 0, 0]).Write(vector, new RingVector(RingWidth.Bits64, Lanes.Count));
        Assert.Throws<UnusableSumException>(() => _histogram.Take(state, OrderOf(state, 4), new RoundSum(3, vector, null, [])));
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(-3, 10)]
    [InlineData(15_119, 100)]
    [InlineData(1, 1e9)]
    public async Task Run_ValuesOnDecimalEdges_OneInEachBin(int first, double perUnit)
    {
        var steps = Enumerable.Range(first, 20);
        double[][] tables =
        [
            [.. steps.Select(i => i / perUnit)],
            [.. steps.Select(i => i * (1 / perUnit))],
        ];
        var state = await PlayAsync(Histogram.Begin("x", 20, (first / perUnit, (first + 20) / perUnit)), tables);

        var done = HistogramState.In(state.Content);
        Assert.Equal(tables[0], done.Edges[..^1]);
        Assert.Equal([0, .. Enumerable.Repeat(2L, 20), 0, 0], done.Counts!);
        Assert.StartsWith("A bin has fewer than 10 rows", Assert.Single(Histogram.Warnings(done)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Warnings_NarrowColumnFarFromZero_NameARangeThatDividesIt()
    {
        var state = await PlayAsync(
            Histogram.Begin("longitude", 20),
            [
                [.. Enumerable.Range(0, 40).Select(i => 151.19 + (i / 1000.0))],
            ]
        );

        Assert.Equal(
            ["One bin has over 90 % of the values of 'longitude'. To divide it, set range to 150,155."],
            Histogram.Warnings(HistogramState.In(state.Content)).Select(warning => warning.Text)
        );
    }

    private async Task<SubjectState> PlayAsync(SubjectState state, double[][] tables)
    {
        var sites = new DirectSites(tables.Select(table => new HistogramParty(_ => table)));
        var federation = new DirectFederation(_histogram) { Sites = sites, LongestAnswer = Histogram.LongestAnswer };
        await federation.RunAsync(state);
        return federation.State;
    }

    private static SubjectOrder OrderOf(SubjectState state, int length) =>
        new(default, new Round(1), new SubjectTerms("histogram", state.Hash, length), Layout.Masked, [], 3, TimeSpan.Zero, TimeSpan.Zero);

    private sealed class Content(ReadOnlyMemory<byte> bytes) : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException("A histogram has no model.");
    }
}
