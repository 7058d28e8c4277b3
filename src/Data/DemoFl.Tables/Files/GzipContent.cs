using System.IO.Compression;

namespace DemoFl.Tables;

/// <summary>
/// Decompresses a multi-member gzip file and detects truncation, which GZipStream ignores. A sentinel member is appended to the input; its
/// content appears only if everything before it was complete. GZipStream's strict validation drops, without an error, all members from
/// one whose header is damaged.
/// </summary>
internal sealed class GzipContent : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    private static readonly byte[] Sentinel = "the end of a file of DemoFl"u8.ToArray();
    private static readonly byte[] SentinelMember = Compress(Sentinel);

    private readonly GZipStream _members;
    private readonly byte[] _buffer = new byte[BufferBytes];
    private int _position,
        _filled;
    private bool _isOver;

    public GzipContent(Stream file) => _members = new GZipStream(new FollowedStream(file, SentinelMember), CompressionMode.Decompress);

    /// <summary>Reads some bytes, 0 at the end.</summary>
    /// <exception cref="InvalidDataException">The file is corrupt or truncated.</exception>
    public int Read(Span<byte> buffer)
    {
        if (_filled - _position <= Sentinel.Length)
        {
            Fill();
        }

        // The last bytes stay buffered, because they may be the sentinel.
        int count = Math.Min(_filled - _position - Sentinel.Length, buffer.Length);
        if (count <= 0)
        {
            return _buffer.AsSpan(_position, _filled - _position).SequenceEqual(Sentinel)
                ? 0
                : throw new InvalidDataException("it ends early, or something else follows it");
        }

        _buffer.AsSpan(_position, count).CopyTo(buffer);
        _position += count;
        return count;
    }

    public void Dispose() => _members.Dispose();

    private void Fill()
    {
        _buffer.AsSpan(_position, _filled - _position).CopyTo(_buffer);
        (_position, _filled) = (0, _filled - _position);
        while (!_isOver && _filled <= Sentinel.Length)
        {
            int read = _members.Read(_buffer.AsSpan(_filled));
            _filled += read;
            _isOver = read == 0;
        }
    }

    private static byte[] Compress(byte[] content)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
        {
            gzip.Write(content);
        }

        return compressed.ToArray();
    }
}
