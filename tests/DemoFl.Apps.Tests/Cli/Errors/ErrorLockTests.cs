namespace DemoFl.Cli.Tests.Errors;

/// <summary>The test holds a file's lock, in place of a spreadsheet or an editor.</summary>
public sealed class ErrorLockTests : FolderTests
{
    private const string Schema = """{"fields": [{"name": "age", "type": "integer"}]}""";

    [Theory]
    [InlineData("visits.csv", "{file} is locked by another program, such as a spreadsheet. Close it there, and try again.")]
    [InlineData("schema.json", "{reason}. Close the file in the other program, or wait until that has finished, and try again.")]
    public async Task Check_LockedFile_SaysToCloseItAndThenSucceeds(string locked, string message)
    {
        string[] line = ["data", "check", Folder.Write("visits.csv", "age\n50\n61\n"), "--schema", Folder.Write("schema.json", Schema)];
        using (File.OpenHandle(Folder[locked], FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
            ErrorTable.AssertSays(message, exitCode, error);
            Assert.Contains(Folder[locked], error, StringComparison.Ordinal);
        }

        await ConsoleRun.InvokeAsync(line).SucceededAsync();
    }
}
