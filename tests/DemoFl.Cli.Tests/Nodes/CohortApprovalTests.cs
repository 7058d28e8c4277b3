using DemoFl.Hosting.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class CohortApprovalTests : FolderTests
{
    private const string Terms = "where: age > 50";

    [Fact]
    public void Prepare_TheLogMovesBack_RevivesNoApproval()
    {
        var place = new DisclosureLogPlace(Folder["table.csv.book"], Folder["state"]);
        var approvals = new CohortApprovals(place.Beside);
        OwnerBook.Open(place.Beside);
        approvals.Submit(Terms);
        approvals.Decide(CohortApprovals.IdOf(Terms), RequestState.Approved);
        var (requests, request) = (new OwnerRequests(place.Beside), new OwnerRequest("plan", Terms, ""));
        requests.Submit(request);
        requests.Decide(request.Id, RequestState.Approved);
        File.SetLastWriteTimeUtc(place.Beside, DateTime.UnixEpoch);
        File.SetLastWriteTimeUtc(place.Prepare(isWritable: false), DateTime.UnixEpoch.AddDays(1));

        place.Prepare(isWritable: true);
        Assert.Equal(RequestState.Pending, approvals.Submit(Terms).State);
        Assert.Equal(RequestState.Pending, requests.Submit(request));

        approvals.Decide(CohortApprovals.IdOf(Terms), RequestState.Approved);
        place.Prepare(isWritable: true);
        Assert.Equal(RequestState.Approved, approvals.Submit(Terms).State);
    }
}
