using System.Buffers.Binary;
using Google.Protobuf;

namespace DemoFl.Measurements.Figures.Elections;

/// <summary>One direction of a gRPC call: passes every byte on, and tells of every message with the bytes that it takes, its frame of five included.</summary>
internal sealed class ReadAlongStream(Stream inner, MessageParser parser, Action<IMessage, int> told) : Stream
{
    private const int PrefixLength = 5;

    private byte[] _rest = [];

    public override bool CanRead => inner.CanRead;

    public override bool CanSeek => false;

    public override bool CanWrite => inner.CanWrite;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read = await inner.ReadAsync(buffer, cancellationToken);
        Take(buffer.Span[..read]);
        return read;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Take(buffer.Span);
        return inner.WriteAsync(buffer, cancellationToken);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private void Take(ReadOnlySpan<byte> bytes)
    {
        _rest = [.. _rest, .. bytes];
        while (_rest.Length >= PrefixLength)
        {
            int end = PrefixLength + BinaryPrimitives.ReadInt32BigEndian(_rest.AsSpan(1));
            if (_rest.Length < end)
            {
                return;
            }

            told(parser.ParseFrom(_rest, PrefixLength, end - PrefixLength), end);
            _rest = _rest[end..];
        }
    }
}
