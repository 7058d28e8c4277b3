using Google.Protobuf;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Fetching of long party lists, with the threshold lowered to three.</summary>
public sealed class ManyPartiesTests
{
    [Fact]
    public async Task Run_SomeNodesFetchThePartiesAndOthersAreTold_AllAreInEverySum()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 3));
        var told = federation.JoinAll(2)[0];
        var fetching = federation.Join("first", StubTrainer.Steady(), o => o with { FetchesPartiesFrom = 3 });
        federation.Join("second", StubTrainer.Steady(), o => o with { FetchesPartiesFrom = 3 });

        await federation.CompleteAsync();

        Assert.Equal([4, 4, 4], federation.Events.All.OfType<CoordinatorEvent.Committed>().Select(c => c.Intersection));
        Assert.Equal((4, 0), (await FetchedAsync(fetching), await FetchedAsync(told)));

        // Only a node's first round needs the full list. A node that did not fetch it gets an empty one here.
        async Task<int> FetchedAsync(Member member) =>
            (
                await member.Parties.OfAsync(
                    federation.Server.Run,
                    round: 1,
                    () => Task.FromResult(ByteString.Empty),
                    CancellationToken.None
                )
            ).Length / Hash256.Size;
    }
}
