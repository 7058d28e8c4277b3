namespace DemoFl.Node.Tests.Federations;

/// <summary>A long list of parties is fetched; here three are long.</summary>
public sealed class ManyPartiesTests
{
    [Fact]
    public async Task Run_SomeNodesFetchThePartiesAndOthersAreTold_AllAreInEverySum()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 3));
        federation.JoinAll(2);
        federation.Join("first", StubTrainer.Steady(), o => o with { FetchesPartiesFrom = 3 });
        federation.Join("second", StubTrainer.Steady(), o => o with { FetchesPartiesFrom = 3 });

        await federation.CompleteAsync();

        Assert.Equal([4, 4, 4], federation.Events.All.OfType<CoordinatorEvent.Committed>().Select(c => c.Intersection));
    }
}
