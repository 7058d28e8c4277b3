namespace DemoFl.Consent.Tests;

/// <summary>Each gate here is that of a new process, so nothing is remembered but the files.</summary>
public sealed class UsedGrantTests : FolderTests
{
    private static readonly Ask CloseRows = new(AskKind.Question, "question: close rows\n", "Close rows") { Version = "first" };

    private readonly List<Request> _announced = [];

    private ConsentPlace Place => ConsentPlace.Beside(Folder["table.book"]);

    [Theory]
    [InlineData(nameof(RequestState.Pending))]
    [InlineData(nameof(RequestState.Denied))]
    public void Approval_TakenBack_StopsOnlyTheJobsThatUsedIt(string decision)
    {
        Approve(CloseRows);
        Assert.Null(GateOf(1).Decide(new Section(Place, CloseRows)).Blocking);
        GateOf(2).Decide(new Section(Place, Gate.OnceApproved(Place, CloseRows.Id)!));

        Place.Approvals.Decide(CloseRows, Enum.Parse<RequestState>(decision));
        Assert.Equal([true, true, false], [IsStopped(1), IsStopped(2), IsStopped(3)]);

        Place.Approvals.Decide(CloseRows, RequestState.Approved);
        Assert.False(IsStopped(1));
    }

    [Fact]
    public void Approval_AnotherJobAsksAboutOtherRows_HoldsUntilThatIsRevoked()
    {
        Approve(CloseRows);
        GateOf(1).Decide(new Section(Place, CloseRows));

        Assert.NotNull(GateOf(2).Decide(new Section(Place, CloseRows with { Version = "second" })).Blocking);

        Assert.False(IsStopped(1));
        Place.Approvals.Decide(CloseRows with { Version = "second" }, RequestState.Pending);
        Assert.True(IsStopped(1));
    }

    [Fact]
    public void Revocation_OtherRowsAreAskedAboutAndManyRequestsFollow_StillHolds()
    {
        Approve(CloseRows);
        GateOf(1).Decide(new Section(Place, CloseRows));
        Place.Approvals.Decide(CloseRows, RequestState.Pending);

        Place.Approvals.Submit(CloseRows with { Version = "second" });
        foreach (int number in Enumerable.Range(0, 110))
        {
            Place.Approvals.Submit(CloseRows with { Terms = $"question: {number}\n" });
        }

        Assert.True(IsStopped(1));
    }

    [Fact]
    public void Request_WithdrawnAfterItsRevocation_IsPutToTheOwnerAgain()
    {
        Approve(CloseRows);
        GateOf(1).Decide(new Section(Place, CloseRows));
        Place.Approvals.Decide(CloseRows, RequestState.Pending);
        Assert.True(new FiledSection(Place, Place.Approvals.Find(CloseRows)!).Withdraw());

        Assert.True(IsStopped(1));

        Assert.Equal(RequestState.Pending, Assert.Single(_announced).Lead.State);
    }

    private void Approve(Ask ask)
    {
        Place.Approvals.Submit(ask);
        Assert.True(Place.Approvals.Decide(ask, RequestState.Approved));
    }

    private bool IsStopped(uint job) => GateOf(job).DecideOnUsed().Blocking is not null;

    private Consent.Gate GateOf(uint job) =>
        new() { Job = new AskingJob($"{job:x32}", job), Requests = new NodeRequests(Folder["state"], "north", _announced.Add) };
}
