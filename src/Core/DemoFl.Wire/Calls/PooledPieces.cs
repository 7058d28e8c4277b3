using System.Buffers;
using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.V1;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// Received pieces of vectors, in frames of their own or in envelopes, in buffers that are used again: the parser would allocate and clear 64 KiB for each. The bytes on
/// the wire are those of the generated code.
/// </summary>
internal static class PooledPieces
{
    /// <summary>At least any piece, and more than what the parser makes for one, so that an array of this length is one of the pool's.</summary>
    private const int BufferBytes = 64 * 1024;

    /// <summary>As many as wait for receivers at a relay that is busy, 64 MiB; what comes back beyond them is left to the collector.</summary>
    private const int MaxSpareBuffers = 1024;

    private const uint PieceTag = ((uint)VectorFrame.PieceFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;

    private const uint PeerTag = ((uint)Envelope.PeerFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    private const uint ContentTag = ((uint)Envelope.ContentFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;

    // The shared pool keeps a few dozen of a size.
    private static readonly ArrayPool<byte> Buffers = ArrayPool<byte>.Create(BufferBytes, MaxSpareBuffers);

    private static readonly Marshaller<VectorFrame> Frames = Marshallers.Create<VectorFrame>(Write, ReadFrame);
    private static readonly Marshaller<Envelope> Envelopes = Marshallers.Create<Envelope>(Write, ReadEnvelope);

    /// <summary>Gives a received frame's buffer back. The frame is empty then.</summary>
    public static void Release(VectorFrame frame)
    {
        if (frame.FrameCase == VectorFrame.FrameOneofCase.Piece && BufferOf(frame.Piece) is { } buffer)
        {
            frame.ClearFrame();
            Buffers.Return(buffer);
        }
    }

    /// <summary>Gives a received envelope's buffer back, if it has one. It is empty then.</summary>
    public static void Release(Envelope envelope)
    {
        if (BufferOf(envelope.Content) is { } buffer)
        {
            envelope.Content = ByteString.Empty;
            Buffers.Return(buffer);
        }
    }

    /// <summary>Reads messages of this type into buffers of the pool; null for a type that carries no pieces.</summary>
    internal static Marshaller<T>? Marshaller<T>() => Frames as Marshaller<T> ?? Envelopes as Marshaller<T>;

    private static byte[]? BufferOf(ByteString bytes) =>
        MemoryMarshal.TryGetArray(bytes.Memory, out var segment) && segment.Array is { Length: BufferBytes } buffer ? buffer : null;

    private static void Write(IMessage message, SerializationContext context)
    {
        context.SetPayloadLength(message.CalculateSize());
        message.WriteTo(context.GetBufferWriter());
        context.Complete();
    }

    private static VectorFrame ReadFrame(DeserializationContext context)
    {
        var message = context.PayloadAsReadOnlySequence();
        var rest = new SequenceReader<byte>(message);
        return TryReadLast(ref rest, PieceTag) is { } piece ? new VectorFrame { Piece = piece } : VectorFrame.Parser.ParseFrom(message);
    }

    private static Envelope ReadEnvelope(DeserializationContext context)
    {
        var message = context.PayloadAsReadOnlySequence();
        var rest = new SequenceReader<byte>(message);
        Span<byte> peer = stackalloc byte[Hash256.Size];
        if (!rest.TryRead(out byte tag) || tag != PeerTag || !TryReadLength(ref rest, out int length) || length != peer.Length || !rest.TryCopyTo(peer))
        {
            return Envelope.Parser.ParseFrom(message);
        }

        rest.Advance(length);
        return TryReadLast(ref rest, ContentTag) is { } content
            ? new Envelope { Peer = ByteString.CopyFrom(peer), Content = content }
            : Envelope.Parser.ParseFrom(message);
    }

    /// <summary>The field that is the rest of the message, in a buffer of the pool; null where the rest is anything else, or larger than a buffer.</summary>
    private static ByteString? TryReadLast(ref SequenceReader<byte> rest, uint field)
    {
        if (!rest.TryRead(out byte tag) || tag != field || !TryReadLength(ref rest, out int length) || length != rest.Remaining || length > BufferBytes)
        {
            return null;
        }

        byte[] buffer = Buffers.Rent(BufferBytes);
        rest.UnreadSequence.CopyTo(buffer);
        return UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length));
    }

    /// <summary>A length of at most three bytes, in base 128; nothing here has a longer one.</summary>
    private static bool TryReadLength(ref SequenceReader<byte> rest, out int length)
    {
        length = 0;
        for (int shift = 0; shift < 21 && rest.TryRead(out byte next); shift += 7)
        {
            length |= (next & 0x7f) << shift;
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }
}
