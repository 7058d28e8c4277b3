using System.Diagnostics.Metrics;

namespace DemoFl.Institution.Tests.Servers;

[Collection(nameof(AloneCollection))]
[Long]
public sealed class ClusterGaugeTests
{
    [Fact]
    public async Task Start_WithAPortForPeers_PublishesEachGaugeOnce()
    {
        var names = new System.Collections.Concurrent.ConcurrentBag<string>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => names.Add(instrument.Name) };
        listener.Start();
        names.Clear();
        await using var cluster = ServerCluster.Taking(3, new StubDesk());

        await cluster.StartAsync(0);

        Assert.Single(names, name => name == "demofl.nodes.online");
    }
}
