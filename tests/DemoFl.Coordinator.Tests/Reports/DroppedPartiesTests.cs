using DemoFl.Coordinator.Reports;

namespace DemoFl.Coordinator.Tests.Reports;

/// <summary>A dropped party has one row for each reason, whatever its node says.</summary>
public sealed class DroppedPartiesTests
{
    private readonly DroppedParties _dropped = new();

    [Theory]
    [InlineData("masking the vector failed: Coordinate {0} of the update is not finite: the local training diverged.", "notFinite")]
    [InlineData("making the update failed: training diverged in epoch {0}: the loss is not finite; lower lr", "notFinite")]
    [InlineData("making the update failed: the trainer did not deliver; this node's log says why", "failed")]
    [InlineData("making the update failed: WireFormatException; this node's log says more", "failed")]
    [InlineData("its owner's budget is spent", "refused")]
    public void Record_ReasonOfRelease3InEveryRound_IsOneRowAndIsShownOnce(string reason, string cause)
    {
        bool[] repeats =
        [
            .. Enumerable.Range(1, 3).Select(round => Decline(round, reason.Replace("{0}", $"{round}", StringComparison.Ordinal))),
        ];

        var row = Assert.Single(_dropped.Rows);
        Assert.Equal([false, true, true], repeats);
        Assert.Equal(cause, row.Cause);
        Assert.Equal([1ul, 2, 3], row.Rounds);
        Assert.DoesNotMatch("log|Exception|[0-9]", row.Reason);
    }

    [Fact]
    public void Record_NewReasonInEveryRound_KeepsEveryRoundInFewRows()
    {
        int shown = Enumerable.Range(1, 100).Count(round => !Decline(round, $"reason {round}"));

        Assert.Equal((9, 9, 100), (shown, _dropped.Rows.Length, _dropped.Rows.Sum(row => row.Rounds.Count)));
    }

    private bool Decline(int number, string reason)
    {
        var round = new Round((ulong)number);
        var refused = (CoordinatorEvent.Refused)_dropped.Record(new CoordinatorEvent.Refused(round, default, reason));
        _dropped.Record(new CoordinatorEvent.Dropped(round, default, "ada", OutCause.Declined, reason));
        return refused.IsRepeat;
    }
}
