using System.Diagnostics;
using System.Runtime.InteropServices;
using DemoFl.Chaos;

namespace DemoFl.Measurements.Processes;

/// <summary>
/// The command <c>demofl</c> as a process: what the variable DEMOFL names, such as a published one, or else <see cref="Assembly"/>.
/// </summary>
internal static partial class Demofl
{
    private const int ErrorLinesKept = 20;
    private const int Terminate = 15;
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(60);

    /// <summary>The assembly built with this program, compiled ahead of time like a release where possible.</summary>
    private static string Assembly =>
        Environment.GetEnvironmentVariable("DEMOFL_TESTED") ?? Path.Combine(AppContext.BaseDirectory, "demofl.dll");

    /// <summary>The path of the program to run.</summary>
    public static string Program => Environment.GetEnvironmentVariable("DEMOFL") is { Length: > 0 } named ? named : Assembly;

    /// <summary>Starts it.</summary>
    /// <param name="arguments">The command first.</param>
    /// <param name="errors">The last lines of standard error, which is drained so that the pipe cannot fill.</param>
    public static Process Start(IEnumerable<string> arguments, out Queue<string> errors)
    {
        string[] program = [.. Workshop.CommandOf(Program)];
        var process = Process.Start(
            new ProcessStartInfo(program[0], [.. program[1..], .. arguments])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        var last = errors = new Queue<string>();
        process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is not null)
                last.Enqueue(line.Data);
            if (last.Count > ErrorLinesKept)
                last.Dequeue();
        };
        process.BeginErrorReadLine();
        return process;
    }

    /// <summary>Runs it to its end, and never beyond the end of this process where the arguments have <c>--exit-with-input</c>.</summary>
    /// <param name="arguments">The command first.</param>
    /// <param name="told">Takes each line of its output.</param>
    /// <param name="cancellation">Stops the process gracefully.</param>
    /// <param name="started">Receives the running process.</param>
    /// <exception cref="MeasurementException">It failed.</exception>
    public static async Task RunAsync(
        IReadOnlyList<string> arguments,
        Func<string, Task> told,
        CancellationToken cancellation,
        Action<Process>? started = null
    )
    {
        using var process = Start(arguments, out var errors);
        started?.Invoke(process);
        await using var stop = cancellation.Register(() => Stop(process));
        while (await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            await told(line);
        }

        try
        {
            await process.WaitForExitAsync(CancellationToken.None).WaitAsync(StopPatience, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
        }

        cancellation.ThrowIfCancellationRequested();
        if (process.ExitCode != 0)
        {
            throw new MeasurementException($"demofl {arguments[0]} ended with code {process.ExitCode}: {string.Join(' ', errors)}");
        }
    }

    /// <summary>Requests a graceful stop; where the platform has no such signal, kills the process tree.</summary>
    private static void Stop(Process process)
    {
        if (OperatingSystem.IsWindows())
        {
            process.Kill(entireProcessTree: true);
        }
        else if (!process.HasExited)
        {
            _ = Kill(process.Id, Terminate);
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);
}
