using System.Buffers;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Wire.Tests;

/// <summary>What is read into pooled buffers is what the generated parser reads, whatever the bytes.</summary>
public sealed class PooledPiecesTests
{
    private static readonly Method<VectorFrame, VectorFrame> Pooled = GuardedMethods.Of(Transfer(VectorFrame.Parser));

    private static readonly Method<Envelope, Envelope> PooledEnvelopes = GuardedMethods.Of(Transfer(Envelope.Parser));

    public static TheoryData<byte[]> SealedMessages =>
    [
        Sealed(32, 1), Sealed(32, 200), Sealed(32, 64 * 1024), Sealed(32, WireLimits.MaxEnvelopeBytes), Sealed(32, 0), Sealed(31, 5), Sealed(0, 5),
        new Envelope { Refused = true }.ToByteArray(),
        (byte[])[.. Sealed(32, 4), 0x18, 0x01],              // refused comes behind
        (byte[])[.. Sealed(32, 3), .. Sealed(32, 5)],        // the last of each field counts
        (byte[])[.. Sealed(32, 0), 0x12, 0x83, 0x80, 0x00, 1, 2, 3],
    ];

    public static TheoryData<byte[]> Messages =>
    [
        Frame(1), Frame(127), Frame(128), Frame(16_384), Frame(WireLimits.PieceBytes), Frame(WireLimits.PieceBytes + 1), Frame(0),
        new VectorFrame { Header = new VectorHeader { ByteLength = 7 } }.ToByteArray(),
        (byte[])[],
        (byte[])[.. Frame(3), .. Frame(5)],                 // the last of a oneof counts
        (byte[])[0x12, 0x83, 0x80, 0x80, 0x00, 1, 2, 3],    // a length with zeros behind it
        (byte[])[.. Frame(4), 0x18, 0x01],                  // a field of a later release
    ];

    [Theory]
    [MemberData(nameof(Messages))]
    public void Read_AnyFrame_IsWhatTheParserReads(byte[] message)
    {
        var frame = Read(message);
        Assert.Equal(VectorFrame.Parser.ParseFrom(message), frame);
        PooledPieces.Release(frame);
    }

    [Theory]
    [MemberData(nameof(SealedMessages))]
    public void Read_AnyEnvelope_IsWhatTheParserReads(byte[] message)
    {
        var envelope = PooledEnvelopes.RequestMarshaller.ContextualDeserializer(new Received(new ReadOnlySequence<byte>(message)));
        Assert.Equal(Envelope.Parser.ParseFrom(message), envelope);
        PooledPieces.Release(envelope);
    }

    [Fact]
    public void Read_DamagedMessage_IsRefusedLikeAnyOther() => Assert.Throws<RpcException>(() => Read([0x12, 0x05, 1, 2]));

    [Fact]
    public void Release_AReceivedPiece_LetsItsBufferServeAgain()
    {
        byte[] message = Frame(WireLimits.PieceBytes);
        PooledPieces.Release(Read(message));
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 100; i++)
        {
            var frame = Read(message);
            PooledPieces.Release(frame);
            Assert.Equal(VectorFrame.FrameOneofCase.None, frame.FrameCase);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10 * WireLimits.PieceBytes);
    }

    [Fact]
    public void Release_AFrameOfOnesOwn_LeavesItAlone()
    {
        var frame = new VectorFrame { Piece = ByteString.CopyFrom(1, 2, 3) };
        PooledPieces.Release(frame);
        Assert.Equal(3, frame.Piece.Length);
    }

    /// <summary>A channel keeps every method that it was given.</summary>
    [Fact]
    public void Of_OneMethod_IsOneMethodForGood()
    {
        var method = Transfer(VectorFrame.Parser);
        Assert.Same(GuardedMethods.Of(method), GuardedMethods.Of(method));
    }

    [Fact]
    public void Of_Dialogue_KeepsNoBufferForSmallMessages()
    {
        var link = GuardedMethods.Of(Transfer(Envelope.Parser, MethodType.DuplexStreaming));
        var envelope = link.RequestMarshaller.ContextualDeserializer(new Received(new ReadOnlySequence<byte>(Sealed(32, 5))));
        PooledPieces.Release(envelope);
        Assert.Equal(5, envelope.Content.Length);
    }

    private static Method<T, T> Transfer<T>(MessageParser<T> parser, MethodType type = MethodType.ClientStreaming)
        where T : IMessage<T>
    {
        var marshaller = Marshallers.Create(m => m.ToByteArray(), parser.ParseFrom);
        return new Method<T, T>(type, "service", "method", marshaller, marshaller);
    }

    private static byte[] Frame(int length) => new VectorFrame { Piece = Bytes(length) }.ToByteArray();

    private static byte[] Sealed(int peer, int content) => new Envelope { Peer = Bytes(peer), Content = Bytes(content) }.ToByteArray();

    private static ByteString Bytes(int length) => ByteString.CopyFrom([.. Enumerable.Range(1, length).Select(i => (byte)i)]);

    private static VectorFrame Read(byte[] message) => Pooled.RequestMarshaller.ContextualDeserializer(new Received(new ReadOnlySequence<byte>(message)));
}
