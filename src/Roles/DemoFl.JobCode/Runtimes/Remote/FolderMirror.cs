using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>A file of the code cannot be copied. Another allocation would fail in the same way, so this is no interruption.</summary>
internal sealed class MirrorException(string message) : IOException(message);

/// <summary>
/// One side's copy of a carried file or folder. The code may be able to write there, so no link is followed, and only regular files travel.
/// Sending is thread-safe, and one thread receives.
/// </summary>
/// <param name="channel">Leads to the other copy.</param>
/// <param name="index">The carried path's index.</param>
/// <param name="path">This copy. A file's only name is the empty one.</param>
internal sealed class FolderMirror(SealedChannel channel, int index, string path)
{
    private const int PartBytes = 8 << 20;

    /// <summary>A file that is written twice within one tick of the kernel's clock keeps its time.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(12);

    private static readonly EnumerationOptions AllFiles = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    private readonly Lock _gate = new();
    private readonly string _root = Links.RealPath(path);

    /// <summary>The files as the other copy has them.</summary>
    private Dictionary<string, Stamp> _known = [];

    private FileStream? _incoming;

    /// <summary>Null unless this is the node's copy.</summary>
    private MirrorQuota? _quota;

    /// <summary>Makes this the node's copy of a folder that the code writes to elsewhere.</summary>
    /// <param name="scratch">The runtime's limit, or null.</param>
    public void ReceiveAtNode(long? scratch)
    {
        var sizes = Stamps().ToDictionary(file => file.Key, file => file.Value.Length);
        _quota = new MirrorQuota(sizes, scratch, () => DiskSpace.Of(_root));
    }

    /// <summary>Takes the present files for those that the other copy has.</summary>
    public void AssumeEqual() => _known = Stamps();

    /// <summary>Makes the other copy equal to this one.</summary>
    public void SendChanges()
    {
        using var scope = _gate.EnterScope();
        var present = Stamps();
        string[] changed = [.. present.Keys.Where(name => present[name] != _known.GetValueOrDefault(name))];
        if (changed is not [])
        {
            Thread.Sleep(Tick);
        }

        // Removals come last, so that an interruption cannot take an old checkpoint before the new one has arrived.
        Array.ForEach(changed, Send);
        foreach (string name in _known.Keys.Except(present.Keys))
        {
            channel.Send(new Frame(FrameKind.FileRemoved, index, name));
        }

        _known = present;
    }

    /// <summary>Sends one file, unless it has gone or is no regular file of this folder.</summary>
    public void Send(string name)
    {
        using var file = OpenInside(Path.Combine(_root, name));
        if (file is null)
        {
            return;
        }

        for (long left = file.Length; left > 0; left -= PartBytes)
        {
            var part = new byte[Math.Min(left, PartBytes)];
            int count = file.ReadAtLeast(part, part.Length, throwOnEndOfStream: false);
            channel.Send(new Frame(FrameKind.FilePart, index) { Data = count == part.Length ? part : part[..count] });
        }

        channel.Send(new Frame(FrameKind.FileEnd, index, name));
    }

    /// <summary>Applies a frame about a file. The file appears whole, by a rename from beside the folder.</summary>
    /// <exception cref="MirrorException">It cannot be applied.</exception>
    public void Apply(Frame frame)
    {
        try
        {
            _quota?.Admit(frame);
            Write(frame);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            if (_incoming is not null)
            {
                _incoming.Dispose();
                File.Delete(_incoming.Name);
            }

            throw e as MirrorException ?? new MirrorException($"a file of the code cannot be copied: {e.Message}");
        }
    }

    private void Write(Frame frame)
    {
        if (frame.Kind == FrameKind.FileRemoved)
        {
            // A folder may have taken its place.
            if (PlaceOf(frame.Text) is var removed && File.Exists(removed))
            {
                File.Delete(removed);
            }

            return;
        }

        _incoming ??= new FileStream($"{_root}.incoming", FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        _incoming.Write(frame.Data);
        if (frame.Kind == FrameKind.FileEnd)
        {
            _incoming.Dispose();
            string place = PlaceOf(frame.Text);
            if (_quota is not null && place != _root)
            {
                RemoveConflicts(place);
            }

            Directory.CreateDirectory(Path.GetDirectoryName(place)!);
            File.Move(_incoming.Name, place, overwrite: true);
            _incoming = null;
        }
    }

    /// <summary>Follows a change from a file to a folder, or the reverse. That is safe only where no code can swap in a link.</summary>
    private void RemoveConflicts(string place)
    {
        if (Directory.Exists(place))
        {
            Directory.Delete(place, recursive: true);
        }

        for (string above = Path.GetDirectoryName(place)!; above != _root; above = Path.GetDirectoryName(above)!)
        {
            if (File.Exists(above))
            {
                File.Delete(above);
            }
        }
    }

    private string PlaceOf(string name)
    {
        if (name is "")
        {
            return _root;
        }

        string place = Path.TrimEndingDirectorySeparator(Path.GetFullPath(name, _root));
        string? folder = Path.GetDirectoryName(place);
        return HiddenPaths.IsInside(place, _root) && Links.RealPath(folder!) == folder
            ? place
            : throw new IOException("A file of the job's code lies behind a link.");
    }

    /// <summary>The code could put a link in the way at any moment, so the kernel is asked which file has been opened.</summary>
    private static Stream? OpenInside(string place)
    {
        try
        {
            // A pipe has the length 0, and is not opened.
            if (new FileInfo(place) is { LinkTarget: null, Length: 0 })
            {
                return new MemoryStream();
            }

            var file = new FileStream(place, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            string? opened = new FileInfo($"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}").LinkTarget;
            if (opened == place || opened == $"{place} (deleted)")
            {
                return file;
            }

            file.Dispose();
            return null;
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private Dictionary<string, Stamp> Stamps()
    {
        var files = Directory.Exists(_root) ? new DirectoryInfo(_root).EnumerateFiles("*", AllFiles) : [new FileInfo(_root)];
        return files.Where(file => file.Exists).ToDictionary(NameOf, file => new Stamp(file.Length, file.LastWriteTimeUtc));

        string NameOf(FileInfo file) => file.FullName[_root.Length..].TrimStart('/');
    }

    private sealed record Stamp(long Length, DateTime Written);
}
