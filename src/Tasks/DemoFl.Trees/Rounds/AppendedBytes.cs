using System.Buffers;

namespace DemoFl.Trees;

/// <summary>
/// An immutable prefix of an append-only log. Successive prefixes share one buffer, so a round does not copy the trees before it.
/// Thread-safe.
/// </summary>
internal sealed class AppendedBytes
{
    private readonly ArrayBufferWriter<byte> _buffer;

    private AppendedBytes(ArrayBufferWriter<byte> buffer)
    {
        _buffer = buffer;
        Bytes = buffer.WrittenMemory;
    }

    public ReadOnlyMemory<byte> Bytes { get; }

    public static AppendedBytes CopyOf(ReadOnlySpan<byte> bytes) => new AppendedBytes(new ArrayBufferWriter<byte>()).Plus(bytes);

    public AppendedBytes Plus(ReadOnlySpan<byte> more)
    {
        lock (_buffer)
        {
            if (_buffer.WrittenCount == Bytes.Length)
            {
                _buffer.Write(more);
                return new AppendedBytes(_buffer);
            }
        }

        // An earlier attempt at the same round has appended to the buffer already.
        return CopyOf(Bytes.Span).Plus(more);
    }
}
