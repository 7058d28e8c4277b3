namespace DemoFl.Cli.Tests;

/// <summary>A signal can arrive before a command first yields: a server may have announced its address by then.</summary>
public sealed class TerminationTests
{
    [Theory]
    [InlineData(true, ExitCode.Interrupted)]
    [InlineData(false, 143)]
    public async Task ExitCode_SignalBeforeTheCommandYields_IsTheCommandsIfTheSignalReachedIt(bool reachesCommand, int expected)
    {
        var command = new TaskCompletionSource<int>();

        var exitCode = Termination.ExitCodeAsync(command.Task, Task.FromResult(new Termination.Signal(143, reachesCommand)));
        command.SetResult(ExitCode.Interrupted);

        Assert.Equal(expected, await exitCode);
    }
}
