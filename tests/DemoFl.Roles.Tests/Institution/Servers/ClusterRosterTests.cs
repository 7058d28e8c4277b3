namespace DemoFl.Institution.Tests.Servers;

[Long]
public sealed class ClusterRosterTests
{
    [Fact]
    public async Task Roster_GivenToOneServer_ReachesTheOthersAndOneThatWasDown()
    {
        using var organiser = IdentityKey.Create();
        var first = SignedRoster.Sign(new RosterContent("cardio", Roster.Empty), organiser);
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        var stores = Enumerable.Range(0, 3).ToDictionary(i => cluster.Alone(i).Folder, _ => new RosterStore(first));
        cluster.With = settings => settings with { Trust = new RosterTrust(stores[settings.Folder]) };
        var arrivals = stores.Values.Select(ArrivalAt).ToArray();
        await cluster.StartAllAsync();
        await cluster.Servers[2].StopAsync();

        stores.Values.First().Offer(SignedRoster.Sign(first.Content, organiser, first));
        await arrivals[1];
        await cluster.StartAsync(2);
        await arrivals[2];

        Assert.All(stores.Values, store => Assert.Equal(2, store.Current.Version));
    }

    private static Task ArrivalAt(RosterStore store)
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        store.Changed += _ => arrived.SetResult();
        return arrived.Task.WaitAsync(Timeouts.Hang);
    }
}
