using System.Runtime.InteropServices;

namespace DemoFl.Storage;

/// <summary>
/// A log or journal that only this process appends to. If its file is removed, replaced or truncated, it is restored from a copy in
/// memory, with a warning. It is checked around each append, every few seconds, and when it is closed. Thread-safe.
/// </summary>
internal sealed class AppendedFile : IDisposable
{
    /// <summary>Twice the size at which the audit log rotates and a journal is compacted.</summary>
    public const int MaxCopyBytes = 32 * 1024 * 1024;

    private const int TailBytes = 256;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly DiagnosticSink? _sink = DiagnosticSink.Current;
    private readonly UnixFileMode? _mode;
    private readonly ITimer _timer;
    private FileStream _file;

    /// <summary>The last bytes. A file that has them at the same offset counts as intact.</summary>
    private byte[] _tail;

    /// <summary>The whole content; null beyond <see cref="MaxCopyBytes"/>.</summary>
    private List<byte>? _copy;
    private bool _isClosed;

    private AppendedFile(FileStream file, UnixFileMode? mode, TimeProvider clock)
    {
        _file = file;
        Path = file.Name;
        Length = file.Length;
        _mode = OperatingSystem.IsWindows() ? mode : File.GetUnixFileMode(file.SafeFileHandle);
        _tail = ReadTail(file, TailBytes);
        _copy = Length <= MaxCopyBytes ? [.. ReadTail(file, MaxCopyBytes)] : null;
        _timer = clock.CreateTimer(_ => TryRestore(), null, CheckInterval, CheckInterval);
    }

    /// <summary>The full path.</summary>
    public string Path { get; }

    /// <summary>In bytes, after the last append that has returned.</summary>
    public long Length { get; private set; }

    /// <summary>Opens or creates a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="read">Reads the file, and returns the length to keep. The rest was torn by a crash, and is cut off.</param>
    /// <param name="mode">The mode of a new file. Windows applies only 0600, as its counterpart.</param>
    /// <param name="clock">Times the checks.</param>
    public static AppendedFile Open(string path, Func<FileStream, long> read, UnixFileMode? mode = null, TimeProvider? clock = null)
    {
        var file = OpenStream(path, mode);
        try
        {
            long end = read(file);
            if (end < file.Length)
            {
                file.SetLength(end);
            }

            return new AppendedFile(file, mode, clock ?? TimeProvider.System);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>The bytes of a file's complete lines.</summary>
    public static long LengthOfLines(FileStream file)
    {
        long end = file.Length;
        while (end > 0 && file.Seek(end - 1, SeekOrigin.Begin) >= 0 && file.ReadByte() != '\n')
        {
            end--;
        }

        return end;
    }

    /// <summary>Appends a record, and with <paramref name="durable"/> waits for the disk. A failed append is taken back.</summary>
    /// <exception cref="IOException">The record cannot be written, or the file cannot be restored.</exception>
    /// <exception cref="UnauthorizedAccessException">Write access is denied.</exception>
    public void Append(ReadOnlySpan<byte> record, bool durable)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            byte[] tail = [.. _tail, .. record];
            RestoreIfChanged();
            Write(record, durable);
            if (!PathHas(tail, Length + record.Length))
            {
                // The file has changed meanwhile, or an equal copy has taken its place.
                Restore();
                Write(record, durable);
            }

            Length += record.Length;
            _tail = tail[Math.Max(0, tail.Length - TailBytes)..];
            _copy = Length <= MaxCopyBytes ? _copy : null;
            _copy?.AddRange(record);
        }
    }

    /// <summary>Waits until the disk has all records.</summary>
    /// <inheritdoc cref="Append" path="/exception"/>
    public void Flush() => Append([], durable: true);

    public void Dispose()
    {
        lock (_gate)
        {
            TryRestore();
            _isClosed = true;
            _timer.Dispose();
            _file.Dispose();
        }
    }

    private static FileStream OpenStream(string path, UnixFileMode? mode)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.Read,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = mode;
        }
        else if (mode == (UnixFileMode.UserRead | UnixFileMode.UserWrite))
        {
            WindowsPrivateFile.CreateIfMissing(path);
        }

        return new FileStream(path, options);
    }

    private static byte[] ReadTail(FileStream file, int count) => ReadBefore(file, file.Length, (int)Math.Min(count, file.Length));

    /// <summary>Returns fewer bytes if the file ends earlier.</summary>
    private static byte[] ReadBefore(FileStream file, long end, int count)
    {
        byte[] bytes = new byte[count];
        file.Position = end - count;
        Array.Resize(ref bytes, file.ReadAtLeast(bytes, count, throwOnEndOfStream: false));
        return bytes;
    }

    private static bool Has(FileStream file, byte[] tail, long end) => ReadBefore(file, end, tail.Length).AsSpan().SequenceEqual(tail);

    private bool PathHas(byte[] tail, long end)
    {
        try
        {
            using var found = new FileStream(Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            return Has(found, tail, end);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return false;
        }
        catch (IOException)
        {
            // A process that is out of file handles must still be able to log that.
            return new FileInfo(Path).Length >= end;
        }
    }

    private void Write(ReadOnlySpan<byte> record, bool durable)
    {
        CutBack();
        try
        {
            RandomAccess.Write(_file.SafeFileHandle, record, Length);
            if (durable)
            {
                _file.Flush(flushToDisk: true);
            }
        }
        catch
        {
            CutBack();
            throw;
        }
    }

    private void CutBack()
    {
        if (_file.Length > Length)
        {
            _file.SetLength(Length);
        }
    }

    private void TryRestore()
    {
        lock (_gate)
        {
            try
            {
                RestoreIfChanged();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The next append tries again, and fails with the reason.
            }
        }
    }

    private void RestoreIfChanged()
    {
        if (!_isClosed && !PathHas(_tail, Length))
        {
            Restore();
        }
    }

    private void Restore()
    {
        var found = new FileInfo(Path);
        string change = $"{Path} was {(found.Exists ? "replaced or truncated" : "removed")} while it was in use";
        if (_copy is null && !Has(_file, _tail, Length))
        {
            throw new IOException($"{change}, and cannot be restored from memory. Restore its folder from a backup.");
        }

        if (!found.Directory!.Exists)
        {
            throw new IOException($"{change}, together with its folder. Put the folder back or create it again, and the file is restored.");
        }

        string text = $"{change}, and has been restored with all its records.";
        if (found is { Exists: true, Length: > 0 })
        {
            string aside = $"{Path}.found-{TimeProvider.System.GetUtcNow().UtcTicks}";
            FileRename.Move(Path, aside);
            text += $" The file that was in its place is now {aside}.";
        }

        DurableFile.Write(Path, WriteContent, _mode);
        var restored = OpenStream(Path, _mode);
        _file.Dispose();
        _file = restored;

        var warning = ServerCodes.LogRestored.Of(Path, text);
        _sink?.Withdraw(warning);
        _sink?.Add(warning);
    }

    /// <summary>A file that was removed or renamed can still be read through its handle.</summary>
    private void WriteContent(Stream target)
    {
        if (_copy is not null)
        {
            target.Write(CollectionsMarshal.AsSpan(_copy));
            return;
        }

        _file.Position = 0;
        _file.CopyTo(target);
        target.SetLength(Length);
    }
}
