namespace DemoFl.Cli.Tests.Processes;

/// <summary>A real service gets SIGHUP. Its default action is restored first, because the tests may run under nohup.</summary>
[Slow]
public sealed class HangupTests : FolderTests
{
    /// <summary>Runs a command in a new terminal, closes that after the first line, and prints the exit code.</summary>
    private const string ClosesTerminal = """
        import os, pty, sys
        log = os.dup(2)
        child, terminal = pty.fork()
        if child == 0:
            if sys.argv[1] == "log":
                os.dup2(log, 2)
            os.execvp(sys.argv[2], sys.argv[2:])
        shown = b""
        while b"Listening" not in shown:
            shown += os.read(terminal, 4096)
        os.close(terminal)
        print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
        """;

    private string[] Service =>
        ["env", "--default-signal=HUP", Started.Host, TestedProgram.Path, "server", "--service", "--port=0", $"--folder={Folder["hub"]}"];

    [LinuxFact]
    public async Task Service_WithoutATerminal_SaysSoAndContinues()
    {
        using var service = new Started(Started.Command("setsid", Service));
        await service.LineAsync(line => line.StartsWith("Listening", StringComparison.Ordinal));

        service.Signal("HUP");
        await service.ErrorLineAsync(line => line.StartsWith("Received SIGHUP, and continuing.", StringComparison.Ordinal));
        service.Signal("TERM");

        Assert.Equal(ExitCode.Success, (await service.EndAsync()).ExitCode);
    }

    [PythonFact]
    public async Task Service_TerminalCloses_StopsInOrderAndSaysSoInItsLog()
    {
        var logged = Started.RunAsync(Started.Command(Interpreter.Path, ["-c", ClosesTerminal, "log", .. Service]));
        var (_, exitCode, log) = await logged;
        Assert.Equal("0", exitCode);
        Assert.Contains("Received SIGHUP, as from a closed terminal, and stopping.", log, StringComparison.Ordinal);

        var unlogged = Started.RunAsync(Started.Command(Interpreter.Path, ["-c", ClosesTerminal, "terminal", .. Service]));
        Assert.Equal("0", await unlogged.SucceededAsync());
    }
}
