using DemoFl.Measurements.Figures.Messages;
using DemoFl.Protocol;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public class MessageCountTests
{
    [Theory]
    [InlineData(Layout.Masked, 5, 3, 2, 0, 0, 12)]
    [InlineData(Layout.Rotating, 7, 2, 1, 14, 2, 4)]
    internal void Run_WithoutFaults_CountsWhatTheProtocolSends(
        Layout layout, int n, int leaders, int rounds, int shares, int holdings, int digests)
    {
        var count = MessageCount.Run(layout, n, leaders, rounds, seed: 1);

        Assert.Equal(n * rounds, count.Of(MessageKind.Model));
        Assert.Equal(n * rounds, count.Of(MessageKind.Vector));
        Assert.Equal(shares * rounds, count.Of(MessageKind.Share));
        Assert.Equal(holdings * rounds, count.Of(MessageKind.Holdings));
        Assert.Equal(leaders * rounds, count.Of(MessageKind.Intersection));
        Assert.Equal(leaders * rounds, count.Of(MessageKind.Sum));
        Assert.Equal(digests * rounds, count.Of(MessageKind.Digest));
        Assert.Equal(n * rounds, count.Of(MessageKind.Commit));
        Assert.Equal(n * leaders, count.Of(MessageKind.KeyAnswer));
        Assert.InRange(count.Of(MessageKind.Heartbeat), leaders, 20L * leaders * (rounds + 1));
        Assert.Equal(((2 * n) + shares + holdings + (2 * leaders)) * rounds, count.Core);
        Assert.Equal((n + (n * leaders) + (3 * leaders)) * rounds, count.Formula);
    }
}
