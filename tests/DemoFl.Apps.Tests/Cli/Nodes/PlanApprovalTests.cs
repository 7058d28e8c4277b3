using DemoFl.Analytics;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Sites;
using HoldKind = DemoFl.V1.HoldKind;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>When a standing node asks its owner about a plan, and what the server hears of it.</summary>
[Slow]
public sealed class PlanApprovalTests : FolderTests
{
    private const string Plan = """task=study dataset=trial sites=alice,bob,carol questions={"a":{"task":"table-one","by":"ill"}}""";
    private const string Waits = "it waits for its owner's approval";

    private OwnerFiles Requests => OwnerFiles.Beside(OwnerTableSource.BookOf(Folder["alice-trial.csv"], 1, 0));

    [Theory]
    [InlineData("min-k: 3", false)]
    [InlineData("subjects: [table-one]", false)]
    [InlineData("level: audited\nsubjects: [table-one]", true)]
    public async Task Job_OwnerMustApprove_AsksOnceAndRunsAgainUnasked(string policy, bool approvesJobs)
    {
        await using var federation = await StartAsync(policy, host => host with { RequiresApproval = approvesJobs });
        var job = federation.RunAsync(1, Plan);
        Assert.Equal(Waits, await federation.HoldAsync(1, HoldKind.Approval));
        var request = Assert.Single(Requests.All);
        Assert.Equal(("plan", "ana"), (request.Ask.Kind, request.Ask.Author));

        Requests.Decide(request, RequestState.Approved);

        Assert.NotNull(await job);
        Assert.NotNull(await federation.RunAsync(2, Plan));
    }

    [Fact]
    public async Task Job_AuditedOwnerAllowsItsTasks_RunsUnasked()
    {
        await using var federation = await StartAsync("level: audited\nsubjects: [table-one]");

        Assert.NotNull(await federation.RunAsync(1, Plan));
        Assert.Empty(Requests.All);
    }

    [Fact]
    public async Task Job_TableDoesNotFit_TheServerHearsOnlyWaitingAndDenied()
    {
        await using var federation = await StartAsync("min-k: 3", lastRow: "secret,yes\n");
        var job = federation.RunAsync(1, Plan);
        Assert.Equal(Waits, await federation.HoldAsync(1, HoldKind.Approval));
        var request = Assert.Single(Requests.All);
        Assert.Contains(request.Ask.Details, line => line.Contains("secret", StringComparison.Ordinal));

        Requests.Decide(request, RequestState.Denied);

        Assert.Equal("its owner has denied the plan", await federation.HoldAsync(1, HoldKind.Refused));
        Requests.Decide(request, RequestState.Denied, "Ask in May.");
        await federation.UntilAsync(presence =>
            presence.HoldsOf(1).Any(held => held.Hold.Reason.Contains("Ask in May.", StringComparison.Ordinal))
        );
        federation.Suspend();
        await job;
    }

    [Theory]
    [InlineData("level: dp", true, "its owner's policy (level: set an epsilon in the job)")]
    [InlineData("plans: false", true, "its owner's policy (plans)")]
    [InlineData("subjects: [cox]", true, "its owner has allowed neither 'table-one' nor 'study'")]
    [InlineData("min-k: 3", false, "its owner has allowed neither 'table-one' nor 'study'")]
    public async Task Job_OwnerRulesItOut_IsRefusedUnasked(string policy, bool keepsBook, string reason)
    {
        await using var federation = await StartAsync(policy, host => host with { KeepsBook = keepsBook });
        var job = federation.RunAsync(1, Plan);

        Assert.Equal(reason, await federation.HoldAsync(1, HoldKind.Refused));
        Assert.Empty(Requests.All);
        federation.Suspend();
        await job;
    }

    /// <summary>Alice keeps a disclosure log and allows no task by an option. The others keep none, and allow plans.</summary>
    private async Task<HostedFederation> StartAsync(string policy, Func<NodeHost, NodeHost>? change = null, string lastRow = "")
    {
        var federation = await SignTables.StartAsync(Folder);
        federation.WriteTables("trial", 1, lastRow);
        federation.WriteTables("registry", 1);
        _ = federation.Start(
            "alice",
            host => (change ?? (same => same))(host with { KeepsBook = true, Allowed = [] }),
            PolicyReader.Read(Folder.Write("policy.yaml", policy))
        );
        Array.ForEach(SignTables.Names[1..], name => federation.Start(name, host => host with { Allowed = ["study"] }));
        return federation;
    }
}
