using System.Diagnostics;
using System.Text;

namespace DemoFl.Hosting.Processes;

/// <summary>
/// This program, started once more. Its standard input stays open as its life line: the child stops in order when it closes, which also happens
/// when this process dies. Its output arrives line by line; the end of its error output is kept for messages.
/// </summary>
internal sealed class ChildProcess : ChildCommand
{
    private readonly Process _process;

    private ChildProcess(string name, Process process) : base(name) => _process = process;

    protected override TextWriter Input => _process.StandardInput;

    /// <summary>The words that start this program. Under `dotnet demofl.dll` the process is dotnet.</summary>
    public static string[] Program => Path.GetFileNameWithoutExtension(Environment.ProcessPath!) == "dotnet"
        ? [Environment.ProcessPath!, Path.Combine(AppContext.BaseDirectory, "demofl.dll")]
        : [Environment.ProcessPath!];

    public static ChildProcess Start(
        string name, IEnumerable<string> arguments, Action<string> onLine, Action<Diagnostic>? onDiagnostic = null)
    {
        var start = StartInfo.Of(Program[0], Program[1..]);
        foreach (string argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        return Start(name, start, onLine, onDiagnostic);
    }

    /// <summary>Starts another program, which must also stop when its standard input closes.</summary>
    public static ChildProcess Start(string name, ProcessStartInfo start, Action<string> onLine, Action<Diagnostic>? onDiagnostic = null)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.StandardOutputEncoding = start.StandardErrorEncoding = Encoding.UTF8;
        var child = new ChildProcess(name, Process.Start(start) ?? throw new IOException($"Cannot start {start.FileName}."));
        child.Completion = child.RunAsync(onLine, onDiagnostic);
        return child;
    }

    public override void Kill() => _process.Kill(entireProcessTree: true);

    public override void Dispose() => _process.Dispose();

    private async Task<int> RunAsync(Action<string> onLine, Action<Diagnostic>? onDiagnostic)
    {
        await ReadAsync(PipeLines.Of(_process.StandardOutput), PipeLines.Of(_process.StandardError), onLine, onDiagnostic);
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }
}
