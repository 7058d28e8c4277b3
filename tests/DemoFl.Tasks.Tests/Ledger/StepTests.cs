using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Learning;

namespace DemoFl.Ledger.Tests;

/// <summary>The learning rate's schedules and the regulariser.</summary>
public sealed class StepTests
{
    private static readonly EpsilonSchedule Decaying = new(Total: 20, Blocks: 60, Decays: true);

    /// <summary>The reference is the paper's equations 7, 16 and 17 in floating point, on the vectors of the blocks.</summary>
    [Theory]
    [InlineData("sqrt", 0, new[] { 1, 0.70710678, 0.57735027, 0.5 })]
    [InlineData("constant", 0, new[] { 1.0, 1, 1, 1 })]
    [InlineData("constant", 3, new[] { 1.0, 1, 1, 1 })]
    [InlineData("epsilon-squared", 3, new[] { 1, 1 / 9.0, 1 / 36.0, 1 / 100.0 })]
    public void Next_EachSchedule_FollowsThePapersUpdate(string schedule, double penalty, double[] factors)
    {
        using var made = new SyntheticLedger();
        var state = LedgerState.Begin(TermsOf(made, schedule) with { L2Penalty = penalty });
        double[] weights = new double[4];
        foreach (double factor in factors)
        {
            (state, var vectors) = Next(state, made);
            weights = [.. weights.Select((w, i) => w - (0.1 * factor * (vectors.Average(v => v.Vector[i] / 1048576.0) + (penalty * w))))];
        }

        // The exported model has a row for each of the two classes.
        float[] softmax = state.Network.ToTensors();
        double[] found = [softmax[3] - softmax[0], softmax[4] - softmax[1], softmax[5] - softmax[2], softmax[7] - softmax[6]];
        Assert.All(weights.Zip(found), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }

    [Fact]
    public void Next_DecayingEpsilon_KeepsWhatTheFirstBlockLearned()
    {
        using var made = new SyntheticLedger(examples: 400);
        var terms = TermsOf(made, "epsilon-squared") with { Schedule = Decaying with { Total = 5 } };
        var last = Enumerable.Range(0, 60).Aggregate(LedgerState.Begin(terms), (state, _) => Next(state, made).State);
        Assert.InRange(last.Network.ErrorOn(SyntheticLedger.ExamplesOf(99, 1_000)), 0, 0.1);
    }

    [Theory]
    [InlineData("sqrt", 0, 3)]
    [InlineData("sqrt", 0.5, 4)]
    [InlineData("constant", 0, 4)]
    [InlineData("epsilon-squared", 0, 4)]
    public void ToBytes_OnlyANewStep_RaisesTheVersion(string schedule, double penalty, int version)
    {
        using var made = new SyntheticLedger();
        byte[] bytes = (TermsOf(made, schedule) with { L2Penalty = penalty }).ToBytes();
        var json = JsonNode.Parse(bytes)!.AsObject();
        var read = LedgerTerms.Read(bytes);

        Assert.Equal((version, version == 4), ((int)json["version"]!, json.ContainsKey("learningRateSchedule")));
        Assert.Equal((schedule, penalty), (read.RateSchedule.Name, read.L2Penalty));
    }

    [Theory]
    [InlineData("epsilon-squared", "cosine")]
    [InlineData("\"decays\": true", "\"decays\": false")]
    [InlineData("\"l2Penalty\": 0", "\"l2Penalty\": 11")]
    [InlineData("\"version\": 4", "\"version\": 6")]
    public void Read_InvalidStep_IsRefused(string valid, string invalid)
    {
        using var made = new SyntheticLedger();
        string text = Encoding.UTF8.GetString(TermsOf(made, "epsilon-squared").ToBytes()).Replace(valid, invalid, StringComparison.Ordinal);
        Assert.Throws<InvalidDataException>(() => LedgerTerms.Read(Encoding.UTF8.GetBytes(text)));
    }

    private static LedgerTerms TermsOf(SyntheticLedger made, string schedule) =>
        made.Terms with
        {
            Rule = new(RuleKind.Mean, 0),
            Schedule = Decaying,
            RateSchedule = LearningRateSchedule.Parse(schedule)!,
        };

    private static (LedgerState State, Contribution[] Vectors) Next(LedgerState state, SyntheticLedger made)
    {
        Contribution[] vectors = [.. made.Holders.Select(holder => holder.Contribute(state))];
        return (state.Judge(state.Next(vectors, writer: 0), vectors).Next!, vectors);
    }
}
