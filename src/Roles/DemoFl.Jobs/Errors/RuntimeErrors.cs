namespace DemoFl.Jobs.Errors;

/// <summary>Errors of .NET and of the Python interpreter that only their text distinguishes.</summary>
internal static class RuntimeErrors
{
    /// <summary>Whether .NET reports a missing path. DemoFl's exceptions of the same types have their own advice.</summary>
    public static bool IsMissingPath(Exception error) =>
        error is FileNotFoundException or DirectoryNotFoundException
        && error.Message.StartsWith("Could not find", StringComparison.Ordinal);

    /// <summary>Whether <c>python -m</c> has not found the module, by its standard error.</summary>
    public static bool IsMissingModule(string errors, string module) =>
        errors.Contains(module, StringComparison.Ordinal) && errors.Contains("No module named", StringComparison.Ordinal);
}
