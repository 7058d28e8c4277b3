using DemoFl.Node.Rounds;
using DemoFl.Privacy;

namespace DemoFl.Node.Tests.Rounds;

public sealed class AcknowledgementNeedTests
{
    [Fact]
    public void Applies_ToADisclosureLog_UnlessTheseLeadersHaveCheckedThisHead()
    {
        var need = new AcknowledgementNeed(TimeSpan.FromSeconds(5));
        var head = new BookHead(new byte[] { 1 }, Entries: 2, Mark: 3, default);
        Assert.True(need.Applies(head, LedBy(1), default));

        need.Passed(head, LedBy(1));

        Assert.False(need.Applies(head, LedBy(1), default));
        Assert.True(need.Applies(head, LedBy(2), default));
        Assert.True(need.Applies(head with { Entries = 3 }, LedBy(1), default));
        Assert.True(need.Applies(head with { Mark = 4 }, LedBy(1), default));
        Assert.True(need.Applies(head with { Book = new byte[] { 2 } }, LedBy(1), default));
    }

    private static LeaderSet LedBy(int node) => new(Some.Run, new Term(1), [new Seat(new Slot(0), Some.Node(node), default, new Term(1))]);
}
