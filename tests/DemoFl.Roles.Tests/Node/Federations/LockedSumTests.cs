namespace DemoFl.Node.Tests.Federations;

/// <summary>Real federations whose leaders lock their sums: the model is right, and no further vector travels.</summary>
public sealed class LockedSumTests
{
    private static readonly Model Wide = Models.Parse("softmax", new InputShape(1, 1, 10_000), 3);

    [Theory]
    [InlineData(3, 3, ReleasePath.Immediate)]
    [InlineData(3, 2, ReleasePath.Immediate)]
    [InlineData(5, 3, ReleasePath.Locked)]
    internal async Task Run_SitesLead_EachUploadsOneVector(int sites, int leaders, ReleasePath path)
    {
        await using var federation = await Federation.StartAsync(Rules.Of(sites, rounds: 1) with { Leaders = leaders }, Wide);
        federation.JoinAll(sites);

        Assert.InRange(await VectorsUploadedAsync(federation), sites, sites * 1.03);
        Assert.Equal([path], PathsOf(federation));
    }

    [Fact]
    public async Task Run_ALeaderThatIsNoParty_UploadsOneVectorToo()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(4, rounds: 1) with { Leaders = 4, Fraction = 0.75 }, Wide);
        federation.JoinAll(4);

        Assert.InRange(await VectorsUploadedAsync(federation), 4, 4 * 1.03);
        Assert.Equal([ReleasePath.Locked], PathsOf(federation));
    }

    [Fact]
    public async Task Run_APartyDropsOut_EachLeaderUploadsAtMostOneMore()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(5, rounds: 1) with { Leaders = 5, Fraction = 0.8 }, Wide);
        int moved = 0;
        var firstFails = StubTrainer.Moving((_, _) => Interlocked.Increment(ref moved) == 1 ? float.NaN : StubTrainer.Step, 100);
        federation.JoinAll(Enumerable.Repeat(firstFails, 5));

        Assert.InRange(await VectorsUploadedAsync(federation), 6, 9 * 1.03);
    }

    [Fact]
    public async Task Run_UnderContinue_IsImmediateOnlyOnceItsPartiesAreOnRecord()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(3, rounds: 2) with { OnPartyLost = PartyLossPolicy.Continue });
        federation.JoinAll(3);
        await federation.CompleteAsync();

        Assert.Equal([ReleasePath.Locked, ReleasePath.Immediate], PathsOf(federation));
    }

    [Fact]
    public async Task Run_ServerDiesInARoundWithOnePossibleSet_HasStoredNoSumAndRepeatsIt()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1));
        var crash = federation.StrikeServerAsync(new Round(1), RoundStage.Committing);
        federation.JoinAll(3);
        await crash;
        Assert.Empty(Directory.GetFiles(federation.RunFile("closing")));

        await federation.ReviveServerAsync();
        await federation.CompleteAsync();

        Assert.Equal(new Round(2), Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Committed>()).Round);
        federation.AssertMoved(rounds: 1);
    }

    private static IEnumerable<ReleasePath> PathsOf(Federation federation) =>
        federation.Events.All.OfType<CoordinatorEvent.RoundStarted>().Select(started => started.Spec.Path);

    private static async Task<double> VectorsUploadedAsync(Federation federation)
    {
        await federation.CompleteAsync();
        Assert.Empty(federation.Events.All.OfType<CoordinatorEvent.Aborted>());
        Assert.All(federation.CommittedModel().Zip(Wide.Initialise(1)), p => Assert.Equal(StubTrainer.Step, p.First - p.Second, 1e-5));
        return (double)Assert.Single(federation.Reports.All).Traffic.Up / (Wide.Layout.Length * sizeof(float));
    }
}
