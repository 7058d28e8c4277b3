using DemoFl.CommandHost;

namespace DemoFl.Cli.Tests;

/// <summary>
/// The program, given a command line as by its users. It runs in this process, which is several times cheaper, unless a method's name says
/// otherwise: signals, kills, limits, metrics and the program's own start need a real process.
/// </summary>
internal sealed class Demofl : RunningProgram
{
    private readonly HostedCommand _command;

    private Demofl(string[] arguments) => _command = new HostedCommand(arguments, OutputLog.Add, ErrorLog.Add);

    public static RunningProgram Start(string line, params string[] more) => Start([.. line.Split(' '), .. more]);

    public static RunningProgram Start(string[] arguments)
    {
        var program = new Demofl(arguments);
        _ = program.ExitAsync();
        return program;
    }

    public static Started StartProcess(string line, params string[] more) => StartProcess([.. line.Split(' '), .. more]);

    public static Started StartProcess(string[] arguments) => StartProgram(Started.Host, [TestedProgram.Path, .. arguments]);

    /// <summary>Likewise, with more in its environment.</summary>
    public static Started StartProcess(IReadOnlyDictionary<string, string> environment, string line, params string[] more) =>
        StartProgram(Started.Host, [TestedProgram.Path, .. line.Split(' '), .. more], environment);

    /// <summary>
    /// Runs it where no file may grow beyond so many blocks of 512 bytes, as on a full disk. The runtime maps files of its own for code that it both
    /// writes and runs, which is why it must not.
    /// </summary>
    public static Started StartWithFileLimit(int blocks, string line, params string[] more) => StartProgram(
        "/bin/sh",
        ["-c", $"trap '' XFSZ; ulimit -f {blocks}; DOTNET_EnableWriteXorExecute=0 exec \"$0\" \"$@\"", Started.Host, TestedProgram.Path, .. line.Split(' '), .. more]);

    /// <summary>Another program, watched and ended likewise.</summary>
    public static Started StartProgram(string program, string[] arguments, IReadOnlyDictionary<string, string>? environment = null) =>
        new(Started.Command(program, arguments, environment));

    /// <summary>Runs it to its end.</summary>
    public static Task<(int ExitCode, string Output, string Error)> RunAsync(string line, params string[] more) => RunAsync([.. line.Split(' '), .. more]);

    public static async Task<(int ExitCode, string Output, string Error)> RunAsync(string[] arguments)
    {
        using var program = Start(arguments);
        return await program.EndAsync();
    }

    public static async Task<(int ExitCode, string Output, string Error)> RunProcessAsync(string line, params string[] more)
    {
        using var program = StartProcess(line, more);
        return await program.EndAsync();
    }

    /// <summary>Interrupts the command, and waits until it has let go of its files and ports.</summary>
    public override void Dispose()
    {
        _command.Dispose();
        Assert.True(_command.Exit.Wait(Patience), $"The command did not stop. It wrote:\n{Text}");
    }

    protected override async Task<int> ExitAsync()
    {
        int exitCode = await _command.Exit.ConfigureAwait(false);
        OutputLog.End();
        ErrorLog.End();
        return exitCode;
    }
}

/// <summary>The events of a program that prints JSON.</summary>
internal static class PrintedEvents
{
    /// <summary>The first event of a kind.</summary>
    public static async Task<JsonObject> EventAsync(this RunningProgram program, string kind, Func<JsonObject, bool>? predicate = null) =>
        Event(await program.LineAsync(line => Event(line) is var e && e.Text("event") == kind && predicate?.Invoke(e) != false));

    public static JsonObject[] Events(this RunningProgram program, string kind) =>
        [.. program.Lines.Select(Event).Where(e => e.Text("event") == kind)];

    private static JsonObject Event(string line) => JsonNode.Parse(line)!.AsObject();
}
