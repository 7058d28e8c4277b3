namespace DemoFl.Storage;

/// <summary>Renames files. Windows refuses that while a virus scanner or an indexer has either file open, so it is retried there.</summary>
internal static class FileRename
{
    private const int SharingViolation = unchecked((int)0x8007_0020);
    private const int AccessDenied = unchecked((int)0x8007_0005);

    /// <summary>The pauses double from 10 ms, and add up to about 5 s.</summary>
    private const int Retries = 9;

    /// <inheritdoc cref="File.Move(string, string, bool)"/>
    public static void Move(string source, string target, bool overwrite = false) => Run(() => MoveOnce(source, target, overwrite));

    /// <inheritdoc cref="Directory.Move(string, string)"/>
    public static void MoveFolder(string source, string target) => Run(() => Directory.Move(source, target));

    /// <summary>An open source gives a sharing violation. An open target, or an open file in a folder, gives "access denied".</summary>
    public static void Retry(Action move, Action<TimeSpan> pause)
    {
        for (int retry = 0; ; retry++)
        {
            try
            {
                move();
                return;
            }
            catch (Exception e)
                when (retry < Retries && e is UnauthorizedAccessException or IOException { HResult: SharingViolation or AccessDenied })
            {
                pause(TimeSpan.FromMilliseconds(10 << retry));
            }
        }
    }

    private static void MoveOnce(string source, string target, bool overwrite)
    {
        try
        {
            File.Move(source, target, overwrite);
        }
        catch (UnauthorizedAccessException) when (overwrite)
        {
            // A download may keep the target open for longer than any retry lasts.
            if (!OperatingSystem.IsWindows() || !WindowsRename.TryReplace(source, target))
            {
                throw;
            }
        }
    }

    private static void Run(Action move)
    {
        if (OperatingSystem.IsWindows())
        {
            Retry(move, Thread.Sleep);
        }
        else
        {
            move();
        }
    }
}
