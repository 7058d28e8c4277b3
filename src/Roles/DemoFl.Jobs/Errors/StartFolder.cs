namespace DemoFl.Jobs.Errors;

/// <summary>The working directory, which on Linux and macOS can be deleted while the process runs.</summary>
internal static class StartFolder
{
    public const string Gone = "The working directory no longer exists. Change to an existing one, or use absolute paths.";

    /// <summary>Whether the error was caused by a deleted working directory, which .NET reports only as a missing file.</summary>
    public static bool Explains(Exception e) => e is FileNotFoundException { FileName: null } && !IsThere();

    private static bool IsThere()
    {
        try
        {
            return Directory.GetCurrentDirectory().Length > 0;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
