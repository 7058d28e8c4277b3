using System.Diagnostics;

namespace DemoFl.Tests;

/// <summary>A child process with captured output. Disposal kills its process tree.</summary>
internal sealed class Started : RunningProgram
{
    private readonly Process _process;
    private readonly Task _reading;

    public Started(ProcessStartInfo start)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        InterruptSignal.StopIgnoring();
        _process = Process.Start(start)!;
        _reading = Task.WhenAll(ReadAsync(_process.StandardOutput, OutputLog), ReadAsync(_process.StandardError, ErrorLog));
    }

    /// <summary>The dotnet host executable.</summary>
    public static string Host =>
        Environment.ProcessPath is { } path && Path.GetFileNameWithoutExtension(path) == "dotnet" ? path : "dotnet";

    public int Id => _process.Id;

    /// <summary>Start information in the test's working folder and environment, with extra variables.</summary>
    public static ProcessStartInfo Command(
        string program,
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string>? environment = null
    )
    {
        var context = CommandContext.Current;
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = context.OwnFolder };
        if (context.OwnVariables is { } own)
        {
            start.Environment.Clear();
            own.ToList().ForEach(variable => start.Environment[variable.Key] = variable.Value);
        }

        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        return start;
    }

    /// <summary>Runs a program to its end, with this on its standard input.</summary>
    public static async Task<(int ExitCode, string Output, string Error)> RunAsync(
        ProcessStartInfo start,
        string input = "",
        TimeSpan? patience = null
    )
    {
        using var program = new Started(start);
        await program._process.StandardInput.WriteAsync(input);
        program._process.StandardInput.Close();
        return await program.EndAsync(patience);
    }

    /// <summary>Sends it a line.</summary>
    public void Say(string line)
    {
        _process.StandardInput.WriteLine(line);
        _process.StandardInput.Flush();
    }

    /// <summary>Sends a signal by its name, such as INT.</summary>
    public void Signal(string name)
    {
        using var kill = Process.Start("kill", [$"-{name}", $"{Id}"]);
        kill.WaitForExit();
    }

    public override void Dispose()
    {
        if (!_process.HasExited)
        {
            CpuTime.CountDescendants(Id);
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process.Dispose();
    }

    protected override async Task<int> ExitAsync()
    {
        await Task.WhenAll(_process.WaitForExitAsync(), _reading);
        return _process.ExitCode;
    }

    private static async Task ReadAsync(StreamReader reader, EventLog<string> lines)
    {
        while (await reader.ReadLineAsync() is { } line)
        {
            lines.Add(line);
        }

        lines.End();
    }
}

/// <summary>Assertions on process results.</summary>
internal static class Endings
{
    /// <summary>Asserts success and returns the standard output.</summary>
    public static async Task<string> SucceededAsync(this Task<(int ExitCode, string Output, string Error)> ending)
    {
        var (exitCode, output, error) = await ending;
        Assert.True(exitCode == 0, output + error);
        return output;
    }
}
