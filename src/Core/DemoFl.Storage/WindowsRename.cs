using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace DemoFl.Storage;

/// <summary>
/// Replaces a file atomically while readers keep its old content, as on Unix. <see cref="File.Move(string, string, bool)"/> refuses every
/// open target on Windows, and <see cref="File.Replace(string, string, string?)"/> has a moment without the file.
/// </summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsRename
{
    private const uint DeleteAccess = 0x0001_0000;
    private const int FileRenameInfoEx = 22;
    private const int ReplaceIfExists = 1;
    private const int PosixSemantics = 2;

    /// <summary>Returns false if a reader does not share deletion, or the volume lacks the call, as FAT and some shares do.</summary>
    public static bool TryReplace(string source, string target)
    {
        using var file = CreateFile(Path.GetFullPath(source), DeleteAccess, FileShare.ReadWrite | FileShare.Delete, 0, FileMode.Open, 0, 0);
        if (file.IsInvalid)
        {
            return false;
        }

        // FILE_RENAME_INFO: the flags, an aligned handle that stays zero, the name's length in bytes, and the name with a final zero.
        var name = MemoryMarshal.AsBytes(Path.GetFullPath(target).AsSpan());
        int lengthOffset = 2 * nint.Size;
        int nameOffset = lengthOffset + sizeof(int);
        byte[] request = new byte[nameOffset + name.Length + sizeof(char)];
        MemoryMarshal.Write(request, ReplaceIfExists | PosixSemantics);
        MemoryMarshal.Write(request.AsSpan(lengthOffset), name.Length);
        name.CopyTo(request.AsSpan(nameOffset));
        return SetFileInformationByHandle(file, FileRenameInfoEx, request, request.Length);
    }

    /// <summary>These values of <see cref="FileShare"/> and <see cref="FileMode"/> are those of Windows.</summary>
    [LibraryImport("kernel32", EntryPoint = "CreateFileW", StringMarshalling = StringMarshalling.Utf16, SetLastError = true)]
    private static partial SafeFileHandle CreateFile(
        string path,
        uint access,
        FileShare share,
        nint security,
        FileMode mode,
        uint flags,
        nint template
    );

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetFileInformationByHandle(SafeFileHandle file, int kind, ReadOnlySpan<byte> information, int length);
}
