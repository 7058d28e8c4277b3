using System.Text;

namespace DemoFl.Tables;

/// <summary>
/// Reads a text file as UTF-8 without a byte-order mark. UTF-16 is detected by its mark or zero bytes. Files of unknown encoding pass
/// through and are decoded per cell by <see cref="CellText"/>.
/// </summary>
internal sealed class TextContent : IDisposable
{
    /// <summary>Minimum buffer size for a read.</summary>
    public const int LeastRoom = 64;

    private const int BlockBytes = 64 * 1024;

    /// <summary>Maximum UTF-8 bytes per input byte.</summary>
    private const int MostGrowth = 3;

    private readonly DataFile _file;
    private readonly Decoder? _decoder;
    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private readonly byte[] _block = new byte[BlockBytes];
    private readonly char[] _letters = new char[BlockBytes + 1];
    private int _start,
        _end;

    /// <param name="file">Disposed with this.</param>
    /// <param name="declared">The declared encoding; null to detect it.</param>
    public TextContent(DataFile file, Encoding? declared)
    {
        _file = file;
        _end = file.ReadUpTo(_block);
        (var marked, _start) = MarkOf(_block.AsSpan(0, _end));
        _decoder = (marked ?? declared)?.GetDecoder();
    }

    /// <summary>Reads some bytes, 0 at the end.</summary>
    /// <exception cref="InvalidDataException">The gzip stream is damaged.</exception>
    public int Read(Span<byte> buffer)
    {
        while (_start < _end || (_end = Refill()) > 0)
        {
            int count = Math.Min(_end - _start, _decoder is null ? buffer.Length : buffer.Length / MostGrowth);
            var bytes = _block.AsSpan(_start, count);
            _start += count;
            if (_decoder is null)
            {
                bytes.CopyTo(buffer);
                return count;
            }

            // A partial character yields no output until its remaining bytes arrive.
            int letters = _decoder.GetChars(bytes, _letters, flush: false);
            if (_encoder.GetBytes(_letters.AsSpan(0, letters), buffer, flush: false) is > 0 and var written)
            {
                return written;
            }
        }

        return 0;
    }

    public void Dispose() => _file.Dispose();

    /// <summary>The Unicode encoding that a file's first bytes show, or null, and the length of its byte-order mark.</summary>
    public static (Encoding? Encoding, int Length) MarkOf(ReadOnlySpan<byte> start) =>
        start switch
        {
            [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8, 3),
            [0xFF, 0xFE, ..] => (Encoding.Unicode, 2),
            [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, 2),
            [not 0, 0, not 0, 0, ..] => (Encoding.Unicode, 0),
            [0, not 0, 0, not 0, ..] => (Encoding.BigEndianUnicode, 0),
            _ => (null, 0),
        };

    private int Refill()
    {
        _start = 0;
        TableLimits.CheckUnpackedSize(_file.Path, _file.StoredBytes, _file.Offset);
        return _file.ReadUpTo(_block);
    }
}
