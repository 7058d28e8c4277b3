using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests.Subjects.Private;

public sealed class PrivatePartyTests : InMemoryFolderTests
{
    private static readonly Model Model = Learning.Models.Parse("softmax", new InputShape(1, 1, 2), 2);
    private static readonly Dataset Rows = new(Model.Input, 2, [1, 2, 3, 4], [0, 1]);

    /// <summary>The counters stay zero, because they would be revealed without noise.</summary>
    [Fact]
    public async Task Answer_Written_HasZeroCounters()
    {
        var order = OrderOf(TermsOf(new PrivacyBudget(1, 1e-5), 1), 1);
        var vector = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        (await new PrivateParty(Model, Rows).AnswerAsync(order, new Content(), CancellationToken.None)).Write(vector, lanes);
        Assert.Contains(vector.Bytes.ToArray(), b => b != 0);
        Assert.All(lanes.Bytes.ToArray(), b => Assert.Equal(0, b));
    }

    [Fact]
    public void Objection_UnaccountedRounds_AreNotAnswered()
    {
        var party = new PrivateParty(Model, Rows);
        var terms = TermsOf(new PrivacyBudget(1, 1e-5), 5);
        Assert.Null(party.Objection(OrderOf(terms, 5)));
        Assert.Equal("the noise was calibrated for 5 rounds, and they are used up", party.Objection(OrderOf(terms, 6)));
        Assert.Contains(
            "leaders that add noise",
            party.Objection(OrderOf(terms, 1) with { Layout = Layout.Plain }),
            StringComparison.Ordinal
        );
        Assert.Contains("leaders that add noise", party.Objection(OrderOf(null, 1)), StringComparison.Ordinal);
        var order = OrderOf(terms, 1);
        Assert.Contains(
            "and the round asks for 9 of 64",
            party.Objection(order with { Terms = order.Terms with { Length = 9 } }),
            StringComparison.Ordinal
        );
    }

    private static NoiseTerms TermsOf(PrivacyBudget budget, int rounds) =>
        new((uint)Math.Ceiling(budget.NoiseFor(rounds) * ClippedSum.MostChange), rounds, 1, PrivacyUnit.Record);

    private static SubjectOrder OrderOf(NoiseTerms? terms, ulong round) =>
        new(
            new RunId(1),
            new Round(round),
            new SubjectTerms(PrivateTraining.Subject, default, Model.Layout.Length + 1) { Noise = terms },
            Layout.Masked,
            [],
            3,
            TimeSpan.FromMinutes(1),
            TimeSpan.FromMinutes(1)
        );

    private sealed class Content : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) =>
            Task.FromResult<ReadOnlyMemory<byte>>(new byte[Model.Layout.Length * sizeof(float)]);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException("A private party takes bytes.");
    }
}
