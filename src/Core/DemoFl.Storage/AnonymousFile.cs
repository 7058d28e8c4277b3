using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace DemoFl.Storage;

/// <summary>
/// Files in memory without a path (Linux's memfd_create). The kernel frees one when its last handle closes, also after a kill, and it takes
/// no room in /dev/shm. Another process of the same user can open it under /proc.
/// </summary>
internal static partial class AnonymousFile
{
    private const uint CloseOnExec = 1;

    /// <summary>An empty file for this user alone; null where the system has none.</summary>
    /// <param name="name">Shown in the file's link under /proc.</param>
    public static SafeFileHandle? TryCreate(string name)
    {
        try
        {
            if (!OperatingSystem.IsLinux() || Create(name, CloseOnExec) is not (>= 0 and var descriptor))
            {
                return null;
            }

            var file = new SafeFileHandle(descriptor, ownsHandle: true);
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            return file;
        }
        catch (Exception e) when (e is EntryPointNotFoundException or IOException or UnauthorizedAccessException)
        {
            // An old C library, or a sandbox.
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "memfd_create", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Create(string name, uint flags);
}
