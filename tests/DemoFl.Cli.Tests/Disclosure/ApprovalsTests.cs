using System.Text.RegularExpressions;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Cli.Tests.Disclosure;

/// <summary>Every kind of request behaves alike and keeps its released files, and few classes read a decision.</summary>
public sealed class ApprovalsTests : FolderTests
{
    [Theory]
    [InlineData(RequestKind.Job, "approvals/alice/ID.approved approvals/alice/ID.json")]
    [InlineData(RequestKind.Cohort, "t.book.cohorts/ID.approved")]
    [InlineData(RequestKind.Plan, "t.book.requests/ID.json")]
    [InlineData(RequestKind.Roster, Identity.RosterStore.FolderName + "/changes.requests/ID.json")]
    public void Request_OfEachFormat_IsAnnouncedOnceAndFollowsItsOwner(string kind, string approvedFiles)
    {
        List<OwnerRequest> announced = [];
        Directory.CreateDirectory(Folder[Identity.RosterStore.FolderName]);
        var approvals = kind switch
        {
            RequestKind.Job => new ApprovalPlaces(Folder.Path).OfJobs("alice", announced.Add),
            RequestKind.Roster => new ApprovalPlaces(Folder.Path).OfRosters(announced.Add),
            _ => Approvals.OfDataset(Folder["t.book"], announced.Add),
        };
        var request = kind switch
        {
            RequestKind.Job => OwnerRequest.OfJob(new("0123", "run", 1, "", "training", "ana", "", "", [], [], [])),
            RequestKind.Cohort => OwnerRequest.OfCohort("where: age > 50\n"),
            _ => new OwnerRequest(kind, "terms", "title"),
        };

        Assert.Equal(RequestState.Pending, approvals.Submit(request));
        approvals.Decide(request, RequestState.Denied);
        Assert.Equal(RequestState.Denied, approvals.Submit(request));
        approvals.Decide(request, RequestState.Approved);
        Assert.Equal(RequestState.Approved, approvals.Find(request)?.State);
        Assert.Equal(approvedFiles.Replace("ID", request.Id, StringComparison.Ordinal).Split(' '), Files());
        approvals.RevokeAll();
        Assert.Equal(RequestState.Pending, Assert.Single(approvals.All).State);
        Assert.Equal(request.Id, Assert.Single(announced).Id);
        approvals.RemoveAll(_ => true);
        Assert.Empty(Files());

        IEnumerable<string> Files() =>
            Directory
                .GetFiles(Folder.Path, $"{request.Id}.*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(Folder.Path, path).Replace('\\', '/'))
                .Order(StringComparer.Ordinal);
    }

    /// <summary>
    /// A plan's review only finds the approved version to compare with. A person request admits no job: its
    /// decision only chooses the column that minimum counts go by.
    /// </summary>
    [Fact]
    public void Source_OutsideTheOwnersCommands_ReadsDecisionsOnlyWhereConsentIsEnforced() =>
        Assert.Equal(
            (
                "CodeStore DatasetConsent FunctionsConsent JobConsent OwnedProject PendingDecisions PersonRequest PlanReview "
                + "ProjectConsent RosterFollower SiteOwner TrainingCodeLog"
            ).Split(' '),
            FilesWith(@"\bRequestState\b", "/DemoFl.Cli/Commands/", "/DemoFl.Marketplace/")
        );

    [Fact]
    public void Source_OutsideApprovals_NeverOpensAStoredFormat() => Assert.Empty(FilesWith(@"\b(Request|JobRequest|Cohort)Files\b"));

    private static string[] FilesWith(string pattern, params string[] skipped) =>
        [
            .. Directory
                .EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
                .Where(path => !skipped.Concat(["/obj/", "/DemoFl.Privacy/Consent/"]).Any(path.Replace('\\', '/').Contains))
                .Where(path => Regex.IsMatch(File.ReadAllText(path), pattern))
                .Select(path => Path.GetFileNameWithoutExtension(path))
                .Order(StringComparer.Ordinal),
        ];
}
