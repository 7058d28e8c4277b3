using DemoFl.Coordinator.Reports;

namespace DemoFl.Coordinator.Tests.Reports;

/// <summary>A dropped party has one row for each reason, whatever its node says.</summary>
public sealed class DroppedPartiesTests
{
    private readonly DroppedParties _dropped = new();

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
