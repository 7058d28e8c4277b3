namespace DemoFl.Storage;

/// <summary>Renames files. Windows refuses that while a virus scanner or an indexer has either file open, so it is retried there.</summary>
internal static class FileRename
{
    private const int SharingViolation = unchecked((int)0x8007_0020);

    /// <summary>The pauses double from 10 ms, and add up to about 5 s.</summary>
    private const int Retries = 9;

    /// <inheritdoc cref="File.Move(string, string, bool)"/>
    public static void Move(string source, string target, bool overwrite = false)
    {
        if (OperatingSystem.IsWindows())
        {
            Retry(() => File.Move(source, target, overwrite), Thread.Sleep);
        }
        else
        {
            File.Move(source, target, overwrite);
        }
    }

    /// <summary>An open source file gives a sharing violation, and an open target gives "access denied".</summary>
    public static void Retry(Action move, Action<TimeSpan> pause)
    {
        for (int retry = 0; ; retry++)
        {
            try
            {
                move();
                return;
            }
            catch (Exception e) when (retry < Retries && e is UnauthorizedAccessException or IOException { HResult: SharingViolation })
            {
                pause(TimeSpan.FromMilliseconds(10 << retry));
            }
        }
    }
}
