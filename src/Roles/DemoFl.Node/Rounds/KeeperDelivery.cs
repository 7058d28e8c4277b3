using DemoFl.Consent;
using DemoFl.Node.Connections;
using DemoFl.Node.Sealing;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Node.Rounds;

/// <summary>
/// Rotating layout, at the party: sends the one full vector, sealed piece by piece, to the leader that keeps it, and behind it whatever else that
/// leader must get meanwhile. One after another, on bulk transfers: on the link a short message would overtake the pieces, and a channel opens
/// nothing that was sealed before what it opened last.
/// </summary>
/// <param name="session">Where to send.</param>
/// <param name="channels">The seals.</param>
/// <param name="keeper">The slot that keeps the vector.</param>
/// <param name="receiver">Its holder. When another one takes the slot, nothing more is sealed for this one.</param>
internal sealed class KeeperDelivery(ServerSession session, NodeChannels channels, Slot keeper, NodeId receiver) : IDisposable
{
    /// <summary>Leaves room for the piece's own fields within an envelope.</summary>
    private const int PieceBytes = WireLimits.PieceBytes - 1024;

    private readonly CancellationTokenSource _givenUp = new();
    private readonly TaskCompletionSource _confirmed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _last = Task.CompletedTask;

    public NodeId Receiver => receiver;

    /// <summary>A new receiver has confirmed its keys: what went to it on the link, the answer to its offer above all, has arrived.</summary>
    public void Confirm(Slot slot)
    {
        if (slot == keeper)
        {
            _confirmed.TrySetResult();
        }
    }

    /// <summary>Gives up what is not sent yet.</summary>
    public void GiveUp() => _givenUp.Cancel();

    /// <summary>The next turn; called from the node's loop, and whoever took it disposes it.</summary>
    public Turn NextTurn()
    {
        var turn = new Turn(_last);
        _last = turn.Over;
        return turn;
    }

    /// <summary>In its turn: sends the vector.</summary>
    /// <exception cref="RpcException">The receiver could not be reached.</exception>
    /// <exception cref="OperationCanceledException">It was given up, or the slot has another holder.</exception>
    public Task SendAsync(RoundOrder spec, PermittedUpdate update, CancellationToken cancellation) =>
        SendAsync(Pieces(spec, update), cancellation);

    /// <summary>
    /// In its turn, to a holder that took the slot in this round: sends the vector behind its first envelope, once the holder has confirmed its keys. The
    /// relay could otherwise be faster with this than with the answer that made them.
    /// </summary>
    /// <exception cref="RpcException">The receiver could not be reached.</exception>
    /// <exception cref="OperationCanceledException">It was given up, or the slot has another holder.</exception>
    public async Task SendAsync(RoundOrder spec, PermittedUpdate update, Envelope first, CancellationToken cancellation)
    {
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _givenUp.Token))
        {
            await _confirmed.Task.WaitAsync(either.Token);
        }

        await SendAsync(Pieces(spec, update).Prepend(first), cancellation);
    }

    /// <summary>In its turn: sends a short message.</summary>
    /// <exception cref="RpcException">The receiver could not be reached.</exception>
    /// <exception cref="OperationCanceledException">It was given up, or the slot has another holder.</exception>
    public Task SendAsync(SealedKind kind, Round round, byte[] content, CancellationToken cancellation) =>
        SendAsync([Sealed(kind, round, content)], cancellation);

    public void Dispose() => _givenUp.Dispose();

    private async Task SendAsync(IEnumerable<Envelope> envelopes, CancellationToken cancellation)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _givenUp.Token);
        either.Token.ThrowIfCancellationRequested();
        try
        {
            await session.ForwardAsync(envelopes, either.Token);
        }
        catch (RpcException) when (either.IsCancellationRequested)
        {
            // Seen through a call.
            throw new OperationCanceledException(either.Token);
        }
    }

    private IEnumerable<Envelope> Pieces(RoundOrder spec, PermittedUpdate update)
    {
        update.Permit.Require(Payload.Vector, session.Run, spec.Round);
        var (words, lanes) = (update.Update.Words, update.Update.Lanes);
        int first = Math.Min(lanes.Length, VectorAssembly.FirstLaneBytes);
        for (long at = 0; at < words.LongByteLength;)
        {
            var rest = words.ChunkFrom(at);
            int length = Math.Min(PieceBytes, rest.Length);
            yield return Piece(at, rest[..length], at == 0 ? lanes[..first] : default);
            at += length;
        }

        for (int at = first; at < lanes.Length; at += PieceBytes)
        {
            yield return Piece(words.LongByteLength, default, lanes.Slice(at, Math.Min(PieceBytes, lanes.Length - at)));
        }

        Envelope Piece(long offset, ReadOnlyMemory<byte> someWords, ReadOnlyMemory<byte> someLanes)
        {
            var piece = new VectorPiece
            {
                ByteLength = (ulong)words.LongByteLength, Offset = (ulong)offset, Words = Field.Of(someWords), Lanes = Field.Of(someLanes),
            };
            return Sealed(SealedKind.VectorPiece, spec.Round, new PeerContent { VectorPiece = piece }.ToByteArray());
        }
    }

    private Envelope Sealed(SealedKind kind, Round round, byte[] content) =>
        channels.SealToHolder(keeper, kind, round, default, content) is { } message && message.Receiver == receiver
            ? new Envelope { Peer = Field.Of(receiver), Content = message.Frame.ToByteString() }
            : throw new OperationCanceledException($"Slot {keeper} has a new leader.");

    /// <summary>One of a delivery's transfers, after those before it.</summary>
    public sealed class Turn(Task before) : IDisposable
    {
        private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The end of the turn before.</summary>
        public Task Before => before;

        public Task Over => _over.Task;

        public void Dispose() => _over.TrySetResult();
    }
}
