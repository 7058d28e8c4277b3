using Google.Protobuf;

namespace DemoFl.Node.Tests;

public sealed class NodeInboxTests
{
    private const int Sent = 100;

    [Fact]
    public async Task Pump_PiecesOfVectors_ReadsOnlyAFewAheadOfTheLoop()
    {
        var inbox = new NodeInbox(TimeProvider.System, receivesVectors: true);
        var link = new Link(WireLimits.PieceBytes);

        // The link never waits, so the call returns when the inbox makes it wait.
        var pump = inbox.PumpAsync(link, CancellationToken.None);
        Assert.Equal(NodeInbox.MaxPieces + 1, link.Read);

        for (int taken = 1; taken <= Sent; taken++)
        {
            Assert.InRange(link.Read, 0, taken + NodeInbox.MaxPieces);
            await inbox.NextAsync(null, CancellationToken.None);
        }

        await pump;
    }

    [Fact]
    public async Task Next_APieceFromTheNodeItself_MakesNoRoomForAnotherSendersPiece()
    {
        var inbox = new NodeInbox(TimeProvider.System, receivesVectors: true);
        var link = new Link(WireLimits.PieceBytes, count: NodeInbox.MaxPieces);
        await inbox.PumpAsync(link, CancellationToken.None);
        inbox.Owe(link.Current);

        await inbox.NextAsync(null, CancellationToken.None);

        Assert.False(inbox.PumpAsync(new Link(WireLimits.PieceBytes, count: 1), CancellationToken.None).IsCompleted);
    }

    [Theory]
    [InlineData(true, 1000)]
    [InlineData(false, WireLimits.PieceBytes)]
    public void Pump_OtherEnvelopes_DoesNotMakeTheirSendersWait(bool receivesVectors, int bytes)
    {
        var inbox = new NodeInbox(TimeProvider.System, receivesVectors);
        var link = new Link(bytes);

        Assert.True(inbox.PumpAsync(link, CancellationToken.None).IsCompletedSuccessfully);
        Assert.Equal(Sent, link.Read);
    }

    /// <summary>A round's work may end just after its session. An exception here would end the node.</summary>
    [Fact]
    public async Task Post_AfterThePumpWasCancelled_IsDropped()
    {
        var inbox = new NodeInbox(TimeProvider.System, receivesVectors: false);
        await inbox.PumpAsync(new Link(1000), new CancellationToken(canceled: true));

        Assert.Null(await Record.ExceptionAsync(async () => await inbox.PostAsync(new Protocol.NodeInput.Tick())));
    }

    private sealed class Link(int bytes, int count = Sent) : IAsyncStreamReader<Envelope>
    {
        public int Read { get; private set; }

        public Envelope Current { get; } = new() { Content = ByteString.CopyFrom(new byte[bytes]) };

        public Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            bool hasMore = Read < count;
            Read += hasMore ? 1 : 0;
            return Task.FromResult(hasMore);
        }
    }
}
