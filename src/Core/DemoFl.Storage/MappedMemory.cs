using System.Buffers;
using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;

namespace DemoFl.Storage;

/// <summary>
/// File-backed memory, which the kernel can evict. Its elements are 32-bit so that one <see cref="Memory{T}"/> covers 8 GiB. The mapping
/// ends when it is garbage-collected: a <see cref="Memory{T}"/> keeps it alive, and a span does not.
/// </summary>
internal sealed unsafe partial class MappedMemory : MemoryManager<float>
{
    /// <summary>MADV_HUGEPAGE.</summary>
    private const int HugePages = 14;

    private const string Remedy = "Set TMPDIR (TMP on Windows) to a folder on a local disk.";

    private readonly MemoryMappedViewAccessor _view;
    private readonly int _length;

    private MappedMemory(FileStream file, MemoryMappedFileAccess access)
    {
        // The last element may pass the end of the file, but not of its page.
        _length = checked((int)((file.Length + sizeof(float) - 1) / sizeof(float)));
        using var mapping = MemoryMappedFile.CreateFromFile(file, null, 0, access, HandleInheritability.None, leaveOpen: true);
        _view = mapping.CreateViewAccessor(0, 0, access);
        if (OperatingSystem.IsLinux() && access == MemoryMappedFileAccess.ReadWrite)
        {
            // Fewer page faults, which cost more than the writing itself. A kernel may ignore the advice.
            _ = Advise(Start, (nuint)file.Length, HugePages);
        }

        // Dead mappings hold disk space, of which the collector knows nothing.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }

    /// <summary>The folders for scratch files, by preference. /tmp is often in memory, and read-only in a container.</summary>
    public static IEnumerable<string> ScratchFolders =>
        OperatingSystem.IsWindows() || Environment.GetEnvironmentVariable("TMPDIR") is { Length: > 0 }
            ? [Path.GetTempPath()]
            : ["/var/tmp", Path.GetTempPath(), "."];

    private float* Start => (float*)_view.SafeMemoryMappedViewHandle.DangerousGetHandle();

    /// <summary>Maps a file that may be deleted or renamed over, but is never rewritten in place.</summary>
    public static ReadOnlyMemory<float> Of(FileStream file) => new MappedMemory(file, MemoryMappedFileAccess.Read).Memory;

    /// <summary>Zeros in a deleted file of the first folder with room, or else on the heap. Not for secrets.</summary>
    public static Memory<float> Scratch(int length, IEnumerable<string> folders)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Options = FileOptions.DeleteOnClose,

            // A full disk must fail here, not in a page fault.
            PreallocationSize = (long)length * sizeof(float),
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        foreach (string folder in folders)
        {
            try
            {
                using var file = new FileStream(Path.Combine(folder, $"demofl-{Guid.NewGuid():N}"), options);
                file.SetLength(options.PreallocationSize);
                if (IsInMemory(folder))
                {
                    DiagnosticSink.Report(
                        ModelCodes.ScratchInMemory.Of(
                            folder,
                            $"The scratch folder {folder} is a tmpfs, so large models stay in memory. {Remedy}"
                        )
                    );
                }

                return new MappedMemory(file, MemoryMappedFileAccess.ReadWrite).Memory;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Missing, read-only or full.
            }
        }

        DiagnosticSink.Report(
            ModelCodes.ScratchInMemory.Of($"No scratch folder is writable and has room, so large models stay in memory. {Remedy}")
        );
        return new float[length];
    }

    public override Span<float> GetSpan() => new(Start, _length);

    public override MemoryHandle Pin(int elementIndex = 0) => new(Start + elementIndex, pinnable: this);

    public override void Unpin() { }

    protected override void Dispose(bool disposing) => _view.Dispose();

    private static bool IsInMemory(string folder)
    {
        try
        {
            return OperatingSystem.IsLinux() && new DriveInfo(Path.GetFullPath(folder)).DriveFormat is "tmpfs";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The folder is usable although its file system is unknown.
            return false;
        }
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(void* start, nuint length, int advice);
}
