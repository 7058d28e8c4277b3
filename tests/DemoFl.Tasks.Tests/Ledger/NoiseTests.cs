using DemoFl.Consent;
using DemoFl.Learning;

namespace DemoFl.Ledger.Tests;

/// <summary>Each gradient has the noise for the epsilon that is charged.</summary>
public sealed class NoiseTests : IDisposable
{
    private readonly SyntheticLedger _made = new(holders: 1);

    /// <summary>Spherical noise has the mean norm d * 2G / epsilon. With d = 10,000, its standard deviation is 1 %.</summary>
    [Theory]
    [InlineData(false, 0, 6.0 / 4)]
    [InlineData(true, 0, 6.0 / (3 * 4))]
    [InlineData(false, 2, 0.25 * 2.7032)] // ln(1 + 0.25 (exp(2.7032) - 1)) = 1.5, and the sum is divided by 0.25.
    [InlineData(false, 9, 6.0 / 4)]
    public void Of_ThirdBlock_HasTheSchedulesNoise(bool decays, int batch, double epsilon)
    {
        var terms = _made.Terms with { Columns = 9_999, Clip = 0.5, Batch = batch, Schedule = new EpsilonSchedule(6, 4, decays) };
        var examples = new Dataset(new InputShape(1, 1, 9_999), 2, new float[8 * 9_999], new int[8]);
        var state = After(After(LedgerState.Begin(terms)));

        Assert.InRange(Math.Sqrt(NoisyGradient.Of(state, examples).Sum(v => v * v)) * epsilon / 10_000, 0.93, 1.07);
        Assert.Equal(decays ? 4 : 3, state.Spent!.Value, 12);
    }

    [Fact]
    public void Of_MiniBatch_IsAFreshSampleWithoutReplacement()
    {
        var state = LedgerState.Begin(_made.Terms with { Batch = 2 });
        var unitVectors = new Dataset(new InputShape(1, 1, 3), 2, [1, 0, 0, 0, 1, 0, 0, 0, 1], [0, 0, 0]);
        double[][] draws = [.. Enumerable.Range(0, 80).Select(_ => NoisyGradient.Of(state, unitVectors))];

        Assert.All(draws, draw => Assert.Equal([0, 0.75, 0.75, 1.5], draw.Order()));
        Assert.Equal(3, draws.DistinctBy(draw => Array.IndexOf(draw, 0)).Count());
    }

    [Fact]
    public void Judge_BlockBeyondTheSchedule_IsInvalid()
    {
        var state = After(LedgerState.Begin(_made.Terms with { Schedule = new EpsilonSchedule(1, 1, false) }));
        Contribution[] vectors = [_made.Holders[0].Contribute(state)];
        Assert.Equal("the total epsilon is spent", state.Judge(state.Next(vectors, 0), vectors).Objection);
    }

    [Fact]
    public async Task Make_AfterAReorganisation_SpendsNoMoreOfATotalEpsilon()
    {
        var terms = _made.Terms with { Schedule = new EpsilonSchedule(1, 5, false) };
        var genesis = LedgerState.Begin(terms);
        using var temporary = new TemporaryFolder();
        using var folder = OwnerFolder.Take(temporary.Path, "alice");
        using var record = OwnerRecord.Open(folder, "alice");
        var rounds = new RoundBudget(folder);
        var gate = new AnswerGate(new OwnerRules(new OwnerPolicy(), rounds), record, spending: null);
        var sent = new List<Contribution>();
        var own = new OwnVector(_made.SettingsOf(0, terms) with { Blocks = 5, Gate = gate });
        var fork = After(genesis, value: 1);
        foreach (var state in new[] { After(genesis), fork, After(fork) })
        {
            sent.Add((await own.MakeAsync(state, () => true, default).SingleAsync()).Vector);
            Assert.True(sent[^1].IsSigned(terms, state.Last));
        }

        var logged = RecordReader.Read(folder.Path).Lines.Where(line => line.Event == LogKind.Vector);
        Assert.Equal([2L, 2, 3], logged.Select(line => line.Count(LogField.Round)));
        Assert.Equal(2, rounds.Used.Total);
        Assert.Equal(sent[0].Hash, sent[1].Hash);
    }

    public void Dispose() => _made.Dispose();

    private LedgerState After(LedgerState state, long value = 0)
    {
        Contribution[] vectors = [Contribution.Of(0, [.. Enumerable.Repeat(value, state.Terms.Length)], state.Last, _made.KeyOf(0))];
        return state.Judge(state.Next(vectors, 0), vectors).Next!;
    }
}
