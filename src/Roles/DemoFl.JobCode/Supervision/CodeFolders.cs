namespace DemoFl.JobCode;

/// <summary>The removal of folders that a job's code has written to.</summary>
internal static class CodeFolders
{
    /// <summary>Deletes a folder as far as possible. Links in it are not followed.</summary>
    public static void Remove(string path)
    {
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is gone, or the code has taken the permissions off a folder of its own.
        }
    }
}
