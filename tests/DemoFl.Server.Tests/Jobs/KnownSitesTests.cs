using DemoFl.Relay.Jobs;
using DemoFl.Relay.Presence;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class KnownSitesTests
{
    [Fact]
    public void CountWilling_NamedSiteIsOffline_CountsNoOtherNodeInItsPlace()
    {
        var sites = new KnownSites(new NodePresence(), Some.Clock());
        sites.See(["north", "east", "south", "other"]);

        Assert.Equal(3, sites.CountWilling(job: 1, ["north", "east", "south", "west"]));
        Assert.Equal(4, sites.CountWilling(job: 1, []));
    }
}
