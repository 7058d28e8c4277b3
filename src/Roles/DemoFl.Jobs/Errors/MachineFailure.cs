using System.Net.Sockets;
using DemoFl.Node.Connections;
using DemoFl.Relay.Jobs;

namespace DemoFl.Hosting;

/// <summary>What a failure of the disk or the network means to a person, and what to do about it.</summary>
internal static class MachineFailure
{
    // errno of Linux and macOS, and what Windows says of the same; .NET puts either into HResult.
    private static readonly int[] ReadOnly = [30, unchecked((int)0x8007_0013)];

    /// <summary>Whether a file is one that another process holds.</summary>
    public static bool IsLocked(IOException failure) => Tables.LockedFile.Is(failure);

    /// <summary>Whether the same command may work later, without anybody's having changed it: another process has the port or the folder, or the disk is full.</summary>
    public static bool Passes(Exception failure) => CallFailure.Causes(failure).Any(cause =>
        cause is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse }
        || (cause is IOException e && (IsLocked(e) || FullDisk.Is(e))));

    /// <summary>What to do, or null where the message itself must do.</summary>
    public static string? Advice(Exception failure)
    {
        // An exception that wraps this one has its own advice.
        if (Tables.LockedFile.Is(failure))
        {
            return "Close the file in the other program, or wait until that has finished, and try again.";
        }

        foreach (var cause in CallFailure.Causes(failure))
        {
            if (cause is UnauthorizedAccessException)
            {
                // Windows also denies access to replace a file that is open.
                return OperatingSystem.IsWindows()
                    ? "Close the file in other programs, change its permissions, or choose another path."
                    : "Change its mode or owner, or choose another path.";
            }

            if (FullDisk.Is(cause))
            {
                return "The disk is full: free some space, or choose a path on another disk.";
            }

            if (cause is IOException && Array.IndexOf(ReadOnly, cause.HResult) >= 0)
            {
                return "Choose a writable path.";
            }

            if (RuntimeErrors.IsMissingPath(cause))
            {
                return "Check the path.";
            }
        }

        return null;
    }

    /// <summary>The cause in a few words, without the names of temporary files.</summary>
    public static string Reason(Exception failure) => failure switch
    {
        UnauthorizedAccessException => "permission denied",
        SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } => "another program listens there",
        IOException when FullDisk.Is(failure) => "the disk is full",
        IOException when Array.IndexOf(ReadOnly, failure.HResult) >= 0 => "the file system is read-only",
        FileNotFoundException or DirectoryNotFoundException => "no file can be made there",
        _ => failure.Message.TrimEnd('.'),
    };
}
