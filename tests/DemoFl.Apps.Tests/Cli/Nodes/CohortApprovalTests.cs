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
        var request = Ask.OfCohort(Terms);
        var approvals = OwnerFiles.Beside(place.InState);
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
        var approvals = OwnerFiles.Beside(place.Beside);
        OwnerBook.Open(place.Beside);
        approvals.Submit(Ask.OfCohort(Terms));
        approvals.Decide(Ask.OfCohort(Terms), RequestState.Approved);
        var requests = OwnerFiles.Beside(place.Beside);
        var request = new Ask("plan", Terms, "");
        requests.Submit(request);
        requests.Decide(request, RequestState.Approved);
        File.SetLastWriteTimeUtc(place.Beside, DateTime.UnixEpoch);
        File.SetLastWriteTimeUtc(place.Prepare(isWritable: false), DateTime.UnixEpoch.AddDays(1));

        place.Prepare(isWritable: true);
        Assert.Equal(RequestState.Pending, approvals.Submit(Ask.OfCohort(Terms)));
        Assert.Equal(RequestState.Pending, requests.Submit(request));

        approvals.Decide(Ask.OfCohort(Terms), RequestState.Approved);
        place.Prepare(isWritable: true);
        Assert.Equal(RequestState.Approved, approvals.Submit(Ask.OfCohort(Terms)));
    }
}
