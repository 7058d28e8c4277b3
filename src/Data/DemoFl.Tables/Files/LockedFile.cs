namespace DemoFl.Tables;

/// <summary>A file that another process has locked, as Excel does on Windows with every table that it shows.</summary>
internal static class LockedFile
{
    // EWOULDBLOCK of Linux and of macOS, ERROR_SHARING_VIOLATION and ERROR_LOCK_VIOLATION of Windows. .NET puts each into HResult.
    private static readonly int[] Errors = [11, 35, unchecked((int)0x8007_0020), unchecked((int)0x8007_0021)];

    public static bool Is(Exception failure) => failure is IOException && Array.IndexOf(Errors, failure.HResult) >= 0;

    /// <summary>The file is not read around the lock, because its holder may have written only a part of the rows.</summary>
    public static IOException Refusal(string path, IOException cause) =>
        new($"{path} is locked by another program, such as a spreadsheet. Close it there, and try again.", cause);
}
