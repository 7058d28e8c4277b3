using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>Nodes without data, among three sites that stay.</summary>
[Slow]
public sealed class SpareTests : FolderTests
{
    private const string Led = "dataset=trial leaders=2 candidates=uni,audit,notary";
    private const string Network = $"{Led} model=mlp:2 rounds=2";

    private static readonly string[] Spares = ["uni", "audit", "notary"];

    [Fact]
    public async Task Jobs_OnlySparesMayLead_SucceedForEveryKindOfRound()
    {
        await using var federation = await StartAsync(approver: null);
        string status = StatusCommand.TextOf(new V1.FederationStatus { Nodes = { federation.Current.Nodes } });
        Assert.Contains("uni: online; a spare without data", status, StringComparison.Ordinal);
        Assert.Equal(SignTables.Names, federation.Current.Presence.Online.Select(node => node.Name));
        string[] jobs =
        [
            $"{Network} epsilon=3",
            $"{Network} layout=rotating averaging=clipped where=x>-40",
            $"{Led} model=linear solver=lbfgs rounds=2 sites=alice,bob,carol",
            $"{Led} task=trees rounds=1 max-depth=1",
            $"{Led} task=statistics",
            "dataset=trial task=trees rounds=1 max-depth=1 max-bin=4 layout=coopetitive",
        ];

        foreach (var (index, keys) in jobs.Index())
        {
            Assert.True(await federation.RunAsync((uint)index + 1, keys) is not null, keys);
        }

        // The parties lead the last job, and no spare is admitted to it.
        Assert.Equal((2, false), (federation.Guarantee!.Coalition, federation.Guarantee.SurvivesLostLeader));
        Assert.Contains("if two of them lead", federation.Guarantee.Privacy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_SparesAsCandidates_StatesTheGuarantee()
    {
        await using var federation = await StartAsync(approver: "alice");
        var job = federation.RunAsync(1, Network);
        await federation.HoldAsync(1, V1.HoldKind.Approval);
        federation.Suspend();
        await job;

        var request = Assert.Single(ConsentPlace.OfJobs(Folder["state"], "alice").Approvals.All);
        var (output, _) = await ApproveCommand.Create().RunAsync(request.Ask.Id, "--show", "--state", Folder["state"]);

        Assert.Contains("is the 2 other parties of a sum of 3. Another is the server with all 2 leaders", output, StringComparison.Ordinal);
        Assert.Contains("members without data as leaders: uni, audit, notary.", output, StringComparison.Ordinal);
        Assert.Contains("One lost leader can be replaced within a round.", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("uni", false, false, "has no data, and such a node must be authenticated")]
    [InlineData("bob", true, false, "The roster lists 'bob' as a site")]
    [InlineData("uni", true, true, "The roster lists 'uni' as a spare")]
    public async Task Join_RoleThatNoRosterGives_IsRejected(string name, bool hasRoster, bool hasData, string reason)
    {
        await using var federation = await SignTables.StartAsync(Folder, hasRoster ? Trust() : null);
        var data = new DataSettings(new Dictionary<string, string> { [DataSettings.Unnamed] = "generated:train=50" }, new(), 1);
        var job = federation.RunAsync(1, Network);

        var node = federation.Start(name, host => host with { Stays = false, Data = hasData ? data : DataSettings.Empty });

        Assert.Contains(reason, (await Assert.ThrowsAsync<NodeRefusedException>(() => node)).Message, StringComparison.Ordinal);
        federation.Suspend();
        await job;
    }

    private async Task<HostedFederation> StartAsync(string? approver)
    {
        var trust = Trust();
        var federation = await SignTables.StartAsync(Folder, trust);
        federation.WriteTables("trial", 1);
        federation.WriteTables("registry", 1);
        foreach (string site in SignTables.Names)
        {
            _ = federation.Start(site, host =>
                host with
                {
                    Trust = trust,
                    Allowed = ["training", "trees", "joint-trees", "statistics"],
                    RequiresApproval = site == approver,
                }
            );
        }

        Array.ForEach(Spares, name => federation.Start(name, host => host with { Trust = trust, Data = DataSettings.Empty, Allowed = [] }));
        await federation.UntilAsync(presence => presence.All.Count == 6);
        return federation;
    }

    private RosterTrust Trust()
    {
        var roster = Roster.Empty;
        Directory.CreateDirectory(Folder["keys"]);
        foreach (string name in SignTables.Names.Concat(Spares))
        {
            using var key = IdentityKey.LoadOrCreate(Folder["keys", $"{name}.key"]);
            roster = roster.With(new RosterEntry(name, key.PublicKey.ToArray()) { IsSpare = Spares.Contains(name) });
        }

        return new RosterTrust(roster);
    }
}
