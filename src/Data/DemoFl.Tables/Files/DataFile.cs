namespace DemoFl.Tables;

/// <summary>
/// A file of examples, gzip or not (told by its first two bytes, not by its name), read with errors that name the file and the place.
/// </summary>
internal sealed class DataFile : IDisposable
{
    private const byte GzipMagic0 = 0x1F, GzipMagic1 = 0x8B;
    private const int BufferBytes = 64 * 1024;

    /// <summary>Two bits of a deflate stream make at most 258 bytes.</summary>
    private const int MostExpansion = 1032;

    private readonly FileStream _file;
    private readonly GzipContent? _gzip;

    private DataFile(string path, FileStream file, bool isGzip)
    {
        Path = path;
        _file = file;
        _gzip = isGzip ? new GzipContent(file) : null;
    }

    /// <summary>The file's name, as it was given.</summary>
    public string Path { get; }

    /// <summary>How many (decompressed) bytes were read so far.</summary>
    public long Offset { get; private set; }

    /// <summary>More (decompressed) bytes than this cannot come out of the file, whatever it claims.</summary>
    public long MostBytes => _gzip is null ? _file.Length : _file.Length * MostExpansion;

    /// <summary>The file's size on disk.</summary>
    internal long StoredBytes => _file.Length;

    /// <summary>How many bytes were read from disk so far.</summary>
    internal long StoredOffset => _file.Position;

    /// <summary>Opens a file.</summary>
    /// <exception cref="FileNotFoundException">The file is missing.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static DataFile Open(string path)
    {
        if (Directory.Exists(path)) throw new IOException($"{path} is a folder; name a file in it.");
        try
        {
            var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes);
            if (!file.CanSeek)
            {
                file.Dispose();
                throw new IOException($"{path} is a pipe or a device, and data must be read more than once. Save it to a file first.");
            }

            var isGzip = file.ReadByte() == GzipMagic0 && file.ReadByte() == GzipMagic1;
            file.Position = 0;
            return new DataFile(path, file, isGzip);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new FileNotFoundException($"There is no file {path}. Check the path.", path, error);
        }
        catch (IOException error) when (LockedFile.Is(error))
        {
            throw LockedFile.Refusal(path, error);
        }
        catch (UnauthorizedAccessException error)
        {
            throw new IOException($"{path} may not be read by this user. Change its mode or owner.", error);
        }
    }

    /// <summary>Whether the file itself, packed or not, begins so; to be asked before anything is read.</summary>
    internal bool StartsWith(ReadOnlySpan<byte> bytes)
    {
        Span<byte> start = stackalloc byte[bytes.Length];
        return RandomAccess.Read(_file.SafeFileHandle, start, fileOffset: 0) == bytes.Length && start.SequenceEqual(bytes);
    }

    /// <summary>Fills the buffer as far as the file goes and returns how many bytes that were.</summary>
    /// <exception cref="InvalidDataException">The gzip stream is damaged or cut short.</exception>
    public int ReadUpTo(Span<byte> buffer)
    {
        var filled = 0;
        while (filled < buffer.Length && Read(buffer[filled..]) is > 0 and var read)
        {
            filled += read;
            Offset += read;
        }

        return filled;
    }

    /// <summary>Fills the buffer.</summary>
    /// <exception cref="InvalidDataException">The file ends before.</exception>
    public void ReadExactly(Span<byte> buffer, string what)
    {
        var read = ReadUpTo(buffer);
        if (read < buffer.Length) throw Malformed($"the file ends within {what}, {buffer.Length - read} bytes short");
    }

    /// <summary>Refuses anything that follows.</summary>
    /// <exception cref="InvalidDataException">There are more bytes.</exception>
    public void RequireEnd(string promise)
    {
        Span<byte> one = stackalloc byte[1];
        if (ReadUpTo(one) > 0) throw Malformed($"there are more bytes than {promise}");
    }

    /// <summary>A complaint that names the file and the byte.</summary>
    public InvalidDataException Malformed(string what) => new($"{Path}, byte {Offset}: {what}; fetch or export the file again.");

    /// <inheritdoc />
    public void Dispose()
    {
        _gzip?.Dispose();
        _file.Dispose();
    }

    private int Read(Span<byte> buffer)
    {
        try
        {
            return _gzip?.Read(buffer) ?? _file.Read(buffer);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException(
                $"{Path}: the gzip stream is damaged after {Offset} decompressed bytes ({error.Message}); fetch the file again.", error);
        }
    }
}
