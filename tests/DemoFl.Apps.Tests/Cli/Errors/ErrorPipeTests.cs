using System.IO.Pipes;

namespace DemoFl.Cli.Tests.Errors;

public sealed class ErrorPipeTests : FolderTests
{
    [LinuxFact]
    public async Task DescribeOrCheck_APipe_SaysSo()
    {
        await using var pipe = new AnonymousPipeServerStream();
        string path = $"/dev/fd/{pipe.GetClientHandleAsString()}";
        string schema = Folder.Write("schema.json", """{"fields": [{"name": "age", "type": "integer"}]}""");
        string[][] commands =
        [
            ["data", "describe", path],
            ["data", "check", path, "--schema", schema],
        ];
        foreach (string[] command in commands)
        {
            pipe.Write("age\n50\n"u8);
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync(command);
            ErrorTable.AssertSays(
                "{file} is a pipe or a device, and data must be read more than once. Save it to a file first.",
                exitCode,
                error
            );
        }

        pipe.DisposeLocalCopyOfClientHandle();
    }
}
