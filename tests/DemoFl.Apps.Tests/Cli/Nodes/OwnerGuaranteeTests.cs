using DemoFl.Coordinator;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Node.Connections;
using DemoFl.Node.Standby;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>The request of one of four sites in a roster.</summary>
public sealed class OwnerGuaranteeTests : FolderTests
{
    private static readonly string[] Sites = ["a", "b", "c", "d"];

    [Fact]
    public void Announcement_WithoutCandidates_LacksTheKeySoThatEarlierApprovalsHold()
    {
        Assert.DoesNotContain("candidates=none", OfferOf("sites=none").Brief.Settings);
        Assert.Contains("candidates=a,b,c", OfferOf("candidates=a,b,c").Brief.Settings);
    }

    [Theory]
    [InlineData("k-min=2", "lead: true", "One lost leader can be replaced")]
    [InlineData("sites=all", "lead: true", "the round needs every party")]
    [InlineData("sites=none", "lead: false", "no other node can take its slot")]
    [InlineData("on-party-lost=continue", "lead: true", "the server alone could compare two sums")]
    [InlineData("k-min=4", "lead: true", "covers whole groups of at least 4 parties")]
    [InlineData("on-party-lost=wait", "lead: true", "Every sum of this job has the same parties")]
    [InlineData("k-min=4 sites=a,b,c,d,e on-party-lost=continue", "lead: true", "drops out or joins")]
    public void OfJob_JobAndPolicy_DecideTheSentences(string key, string policy, string expected) =>
        Assert.Contains(expected, TextOf(key, policy, guarantee => guarantee.OfJob()), StringComparison.Ordinal);

    [Theory]
    [InlineData("k-min=4 sites=a,b,c,d")]
    [InlineData("epsilon=3")]
    public void OfJob_EveryPartyOrNoise_HasNoSumsToCompare(string key) =>
        Assert.DoesNotContain("alone", TextOf(key, "lead: true", guarantee => guarantee.OfJob()), StringComparison.Ordinal);

    [Theory]
    [InlineData("lead: true", true)]
    [InlineData("layouts: [masked]", false)]
    public void OfPlan_PolicyAcceptsRotating_SaysThatTheApprovalCoversIt(string policy, bool isSaid)
    {
        string text = TextOf("sites=none", policy, guarantee => guarantee.OfPlan(Sites));

        Assert.Equal(isSaid, text.Contains("layout rotating", StringComparison.Ordinal));
    }

    private static JobOffer OfferOf(string key)
    {
        string[] settings = ["model=softmax", "data=generated:train=40,test=10,size=8", "parties=4", .. key.Split(' ')];
        var job = JobFactory.Make(JobFile.Read(null, settings));
        var accepted = new V1.JoinAccepted { Job = JobAnnouncement.Of(job, withBrief: true, withSettings: true) };
        return JobOffer.Of(default, AnnouncedJob.FromWire(accepted.Job), accepted);
    }

    private string TextOf(string key, string policy, Func<OwnerGuarantee, string[]> sentences)
    {
        var roster = Roster.Empty;
        foreach (string site in Sites)
        {
            using var identity = IdentityKey.Create();
            roster = roster.With(new RosterEntry(site, identity.PublicKey.ToArray()));
        }

        using var owner = new DataOwner(PolicyReader.Read(Folder.Write("policy.yaml", policy)), Folder["keys"], Folder["state"]);
        var host = new NodeHost([], "a", owner, DataSettings.Empty, new RosterTrust(roster), null!);
        return string.Join(' ', sentences(new OwnerGuarantee(host, "a", OfferOf(key))));
    }
}
