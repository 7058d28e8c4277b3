using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Presence;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class SiteArrivalTests
{
    [Fact]
    public void Grace_OfASiteThatConnectsLate_BeginsAnewOnce()
    {
        var clock = Some.Clock();
        var arrivals = new SiteArrivals(clock);

        bool[] connected = [false, false, true, false, true];

        Assert.Equal([true, false, true, false, false], Array.ConvertAll(connected, Look));

        bool Look(bool isConnected)
        {
            clock.Advance(JobSchedule.Grace);
            arrivals.See([new ArrivingSite("south", isConnected)]);
            return arrivals.AreRecent;
        }
    }

    [Fact]
    public void Census_ANodeThatStandsByJoinsItsFirstRun_ChangesOnce()
    {
        using var south = IdentityKey.Create();
        var presence = new NodePresence();
        var sites = new KnownSites(presence, Some.Clock());
        presence.Report(new Session(default, new("south", south.PublicKey, default), default, canLead: true), new NodeReport());
        long online = sites.Census.Version;

        sites.See(["south"]);
        sites.See(["south"]);

        Assert.Equal(new SiteCensus(Count: 1, online + 1), sites.Census);
    }
}
