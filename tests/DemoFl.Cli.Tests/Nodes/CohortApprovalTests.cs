using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class CohortApprovalTests : FolderTests
{
    private const string Terms = "where: age > 50";

    [Fact]
    public void Prepare_ReadOnlyExportRemovesTheLogOfAStoppedNode_RevivesNoApproval()
    {
        var place = new DisclosureLogPlace(Folder["table.csv.book"], Folder["state"]);
        var request = OwnerRequest.OfCohort(Terms);
        var approvals = Approvals.OfDataset(place.InState);
        OwnerBook.Open(place.Prepare(isWritable: false));
        approvals.Submit(request);
        approvals.Decide(request, RequestState.Approved);
        place.Prepare(isWritable: false);
        Assert.Equal(RequestState.Approved, approvals.Submit(request));

        File.Delete(place.Prepare(isWritable: true));

        Assert.Equal(place.InState, place.Prepare(isWritable: false));
        Assert.Equal(RequestState.Pending, approvals.Submit(request));
    }

    [Fact]
    public void Prepare_TheLogMovesBack_RevivesNoApproval()
    {
        var place = new DisclosureLogPlace(Folder["table.csv.book"], Folder["state"]);
        var approvals = Approvals.OfDataset(place.Beside);
        OwnerBook.Open(place.Beside);
        approvals.Submit(OwnerRequest.OfCohort(Terms));
        approvals.Decide(OwnerRequest.OfCohort(Terms), RequestState.Approved);
        var requests = Approvals.OfDataset(place.Beside);
        var request = new OwnerRequest("plan", Terms, "");
        requests.Submit(request);
        requests.Decide(request, RequestState.Approved);
        File.SetLastWriteTimeUtc(place.Beside, DateTime.UnixEpoch);
        File.SetLastWriteTimeUtc(place.Prepare(isWritable: false), DateTime.UnixEpoch.AddDays(1));

        place.Prepare(isWritable: true);
        Assert.Equal(RequestState.Pending, approvals.Submit(OwnerRequest.OfCohort(Terms)));
        Assert.Equal(RequestState.Pending, requests.Submit(request));

        approvals.Decide(OwnerRequest.OfCohort(Terms), RequestState.Approved);
        place.Prepare(isWritable: true);
        Assert.Equal(RequestState.Approved, approvals.Submit(OwnerRequest.OfCohort(Terms)));
    }
}
