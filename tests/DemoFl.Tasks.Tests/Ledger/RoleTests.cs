namespace DemoFl.Ledger.Tests;

/// <summary>Which vectors a block must and may contain, and who pays for it.</summary>
public sealed class RoleTests : IDisposable
{
    private readonly SyntheticLedger _made = new(holders: 6);

    private LedgerTerms Terms => _made.Terms with { ComputingNodes = [4, 5], Reward = 12 };

    [Theory]
    [InlineData(0, "012", null)]
    [InlineData(0, "01", "it has 2 gradients, and a block needs 3")]
    [InlineData(4, "012", "it has 3 gradients, and a block needs 4")]
    [InlineData(4, "0124", "the vector of holder-5 has an invalid signature")]
    public void Judge_Contributors_MustBeEnoughDataHolders(int minGradients, string parties, string? objection)
    {
        var terms = LedgerTerms.Read((Terms with { MinGradients = minGradients }).ToBytes());
        Assert.Equal(objection, Write(LedgerState.Begin(terms), parties, writer: 5).Objection);
    }

    [Fact]
    public void Tally_OmittedHolder_IsCountedAndOwesNothingForTheBlock()
    {
        var tally = new LedgerTally(Terms);
        var first = Write(LedgerState.Begin(Terms), "0123", writer: 0).Next!;
        tally.Add(first);
        tally.Add(Write(first, "012", writer: 5).Next!);

        Assert.Equal([12, 0, 0, 0, 0, 12], tally.Accounts.Select(a => a.Earned));
        Assert.Equal([7, 7, 7, 3, 0, 0], tally.Accounts.Select(a => Math.Round(a.Owes, 9)));
        Assert.Equal([0, 0, 0, 1, null, null], tally.Accounts.Select(a => a.Omitted));
    }

    /// <summary>In the pool, it would make every honest writer's block invalid.</summary>
    [Fact]
    public void Take_VectorOutOfRange_IsDropped()
    {
        var node = Node(Terms);
        var vector = Contribution.Of(1, [long.MaxValue, 0, 0, 0], Terms.Hash, _made.KeyOf(1));
        node.Take(Terms.Hash, vector);
        Assert.Null(node.FindVector(vector.Hash));
    }

    [Fact]
    public async Task Admit_ComputingNode_GetsNoPseudonym()
    {
        var terms = Terms with { HasPseudonyms = true };
        Assert.Null(await Node(terms).AdmitAsync(5, terms.Hash, default));
    }

    public void Dispose() => _made.Dispose();

    private LedgerNode Node(LedgerTerms terms)
    {
        var settings = _made.SettingsOf(0, terms);
        return new LedgerNode(settings, new LedgerChain(LedgerStart.Of(terms), settings.Memory, settings.Judge, null));
    }

    private (LedgerState? Next, string? Objection) Write(LedgerState state, string parties, int writer)
    {
        Contribution[] vectors = [.. parties.Select(party => _made.Holders[party - '0'].Contribute(state))];
        return state.Judge(state.Next(vectors, writer), vectors);
    }
}
