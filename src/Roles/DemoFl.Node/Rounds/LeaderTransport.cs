using DemoFl.Consent;
using DemoFl.Node.Connections;
using DemoFl.Node.Sealing;
using DemoFl.Sharing.Replicated;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Node.Rounds;

/// <summary>Transport of the three-party computation: exchanges sealed messages with the other two leaders through the relay.</summary>
/// <param name="permit">The permit for the leader's sum, from which every message is computed.</param>
/// <param name="session">The session to send on.</param>
/// <param name="channels">The channels that seal messages.</param>
/// <param name="mail">The inbox.</param>
/// <param name="round">The round.</param>
/// <param name="attempt">The round's closing attempt.</param>
/// <param name="own">This leader's slot.</param>
/// <param name="cancellation">Cancelled when the round ends.</param>
internal sealed class LeaderTransport(
    Permit permit,
    ServerSession session,
    NodeChannels channels,
    LeaderInbox mail,
    Round round,
    Attempt attempt,
    Slot own,
    CancellationToken cancellation
) : IThreeWay
{
    private const int Leaders = 3;

    /// <summary>Leaves room for the piece's own fields within an envelope.</summary>
    private const int PieceBytes = WireLimits.PieceBytes - 1024;

    private readonly uint[] _sent = new uint[Leaders];

    private Slot Previous => new((own.Index + Leaders - 1) % Leaders);

    private Slot Next => new((own.Index + 1) % Leaders);

    public async ValueTask<(ReadOnlyMemory<byte> FromPrevious, ReadOnlyMemory<byte> FromNext)> ExchangeAsync(
        byte[]? toPrevious,
        byte[]? toNext,
        bool fromPrevious,
        bool fromNext
    )
    {
        await SendAsync(Previous, toPrevious);
        await SendAsync(Next, toNext);
        return (
            fromPrevious ? await mail.ReadAsync(attempt, Previous, cancellation) : default(ReadOnlyMemory<byte>),
            fromNext ? await mail.ReadAsync(attempt, Next, cancellation) : default(ReadOnlyMemory<byte>)
        );
    }

    private async Task SendAsync(Slot slot, byte[]? message)
    {
        if (message is null)
        {
            return;
        }

        permit.Require(Payload.Sum, session.Run, round);
        uint number = _sent[slot.Index]++;
        for (int at = 0; at < message.Length; at += PieceBytes)
        {
            cancellation.ThrowIfCancellationRequested();
            var content = new PeerContent
            {
                JointPiece = new JointPiece
                {
                    Number = number,
                    ByteLength = (ulong)message.Length,
                    Offset = (ulong)at,
                    Content = UnsafeByteOperations.UnsafeWrap(message.AsMemory(at, Math.Min(PieceBytes, message.Length - at))),
                },
            };
            var (receiver, frame) = channels.SealToHolder(slot, SealedKind.Joint, round, attempt, content.ToByteArray())
                ?? throw new InvalidOperationException($"There is no channel with the leader of slot {slot}.");
            await session.ForwardAsync(new Envelope { Peer = Field.Of(receiver), Content = frame.ToByteString() });
        }
    }
}
