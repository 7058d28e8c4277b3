using System.Threading.Channels;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Node.Rounds;

/// <summary>
/// Reassembles and buffers a round's three-party computation messages, even before this leader starts computing. Thread-safe.
/// </summary>
internal sealed class LeaderInbox
{
    /// <summary>Maximum message size in bytes; the widest tree level needs a tenth of it.</summary>
    private const int MostBytes = 256 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<(Attempt Attempt, Slot From), Box> _boxes = [];

    /// <summary>Appends a piece. Pieces must arrive in order.</summary>
    /// <exception cref="WireFormatException">The piece is out of sequence.</exception>
    public void Take(Attempt attempt, Slot from, JointPiece piece)
    {
        lock (_gate)
        {
            var box = _boxes.GetValueOrDefault((attempt, from)) ?? new Box();
            box.Take(from, piece);
            _boxes[(attempt, from)] = box;
        }
    }

    /// <summary>The next whole message of a leader.</summary>
    public ValueTask<byte[]> ReadAsync(Attempt attempt, Slot from, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (!_boxes.TryGetValue((attempt, from), out var box))
            {
                box = new Box();
                _boxes[(attempt, from)] = box;
            }

            return box.Messages.Reader.ReadAsync(cancellation);
        }
    }

    /// <summary>The messages of one leader in one attempt.</summary>
    private sealed class Box
    {
        private PartialMessage _latest = new([], Received: 0, Next: 0);

        /// <summary>The whole messages that have not been read.</summary>
        public Channel<byte[]> Messages { get; } = Channel.CreateUnbounded<byte[]>();

        /// <summary>A piece that is out of sequence changes nothing.</summary>
        public void Take(Slot from, JointPiece piece)
        {
            var message = _latest;
            bool beginsMessage = piece.Offset == 0 && piece.Number == message.Next;
            if (beginsMessage && piece.ByteLength is > 0 and <= MostBytes)
            {
                message = new PartialMessage(new byte[piece.ByteLength], Received: 0, Next: piece.Number + 1);
            }

            if (!message.IsContinuedBy(piece))
            {
                throw new WireFormatException($"Piece {piece.Offset} of message {piece.Number} from slot {from} is out of sequence.");
            }

            piece.Content.CopyTo(message.Bytes, message.Received);
            _latest = message with { Received = message.Received + piece.Content.Length };
            if (_latest.Received == _latest.Bytes.Length)
            {
                Messages.Writer.TryWrite(_latest.Bytes);
            }
        }
    }

    /// <param name="Bytes">Room for the whole message.</param>
    /// <param name="Received">The number of bytes that have arrived.</param>
    /// <param name="Next">The number of the message after this one.</param>
    private readonly record struct PartialMessage(byte[] Bytes, int Received, uint Next)
    {
        public bool IsContinuedBy(JointPiece piece)
        {
            bool isOfThisMessage = piece.Number + 1 == Next && piece.ByteLength == (ulong)Bytes.Length;
            bool fits = piece.Content.Length <= Bytes.Length - Received;
            return isOfThisMessage && piece.Offset == (ulong)Received && fits;
        }
    }
}
