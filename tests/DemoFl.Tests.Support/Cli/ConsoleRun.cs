namespace DemoFl.Cli.Tests;

/// <summary>A whole command line in this process, with what it writes, byte for byte.</summary>
internal static class ConsoleRun
{
    public static async Task<(int ExitCode, string Output, string Error)> InvokeAsync(params string[] args)
    {
        var (output, error) = (new StringWriter { NewLine = "\n" }, new StringWriter { NewLine = "\n" });
        CommandContext.Current = CommandContext.Current with { Output = output, Error = error };
        return (await CommandLine.InvokeAsync(args), output.ToString(), error.ToString());
    }
}
