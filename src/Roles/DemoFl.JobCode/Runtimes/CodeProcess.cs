using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace DemoFl.JobCode;

/// <summary>A runtime's own part in the life of a <see cref="CodeProcess"/>.</summary>
internal sealed record CodeGuard
{
    /// <summary>The lowest exit code by which an engine or a scheduler, and not the code, has ended the process.</summary>
    public const int Interrupted = 125;

    /// <summary>Ends the process if it exceeds a limit.</summary>
    public LimitWatch? Watch { get; init; }

    /// <summary>Whether the runtime keeps the code's own exit codes below <see cref="Interrupted"/>.</summary>
    public bool MayBeInterrupted { get; init; }

    /// <summary>Gets the exit code, before the process counts as ended.</summary>
    public Action<int>? Ended { get; init; }
}

/// <summary>A child process whose output is not trusted, so that only its end is kept. Thread-safe.</summary>
internal sealed class CodeProcess : IAsyncDisposable
{
    private const int MaxLines = 200;
    private const int MaxLineLength = 2000;

    private static readonly TimeSpan OutputPatience = TimeSpan.FromSeconds(2);

    private readonly CodeGuard _guard;
    private readonly Queue<string> _lines = new();
    private readonly TaskCompletionSource _stop = new();
    private readonly TaskCompletionSource<Stream> _input = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="start">The command.</param>
    /// <param name="grace">The time between closing its input and killing it.</param>
    /// <param name="onLine">Receives each line of output.</param>
    /// <param name="guard">The runtime's part.</param>
    public CodeProcess(ProcessStartInfo start, TimeSpan grace = default, Action<string>? onLine = null, CodeGuard? guard = null)
    {
        _guard = guard ?? new CodeGuard();
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;

        // Bubblewrap dies with the thread that has started it, so that thread must not be the pool's.
        Exit = Task.Factory.StartNew(
            () => RunAndCleanUp(start, grace, onLine),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
    }

    /// <summary>The exit code; -1 if the program cannot be started.</summary>
    public Task<int> Exit { get; }

    /// <summary>Whether this process has asked for the end.</summary>
    public bool IsStopped => _stop.Task.IsCompleted;

    /// <summary>Whether it has ended through no fault of the code, as when its container was removed.</summary>
    public bool IsInterrupted { get; private set; }

    /// <summary>The limit for which it was ended, in words; or null.</summary>
    public string? Breach { get; private set; }

    /// <summary>Serves the process, and is disposed of with it; or null.</summary>
    public IDisposable? Attachment { get; set; }

    public string[] Lines
    {
        get
        {
            lock (_lines)
            {
                return [.. _lines];
            }
        }
    }

    public string LastLine => TextTable.Printable(Lines.LastOrDefault("no output")).TrimEnd('.');

    /// <summary>The path of a program. <see cref="Process.Start()"/> would look in the working directory before the PATH.</summary>
    public static string Find(string program)
    {
        if (Path.GetFileName(program) != program)
        {
            return Path.GetFullPath(program);
        }

        string file = OperatingSystem.IsWindows() && !Path.HasExtension(program) ? $"{program}.exe" : program;
        var folders = (CommandContext.Current.Variable("PATH") ?? "").Split(Path.PathSeparator).Where(Path.IsPathRooted);
        return folders.Select(folder => Path.Combine(folder, file)).FirstOrDefault(File.Exists, $"/usr/bin/{program}");
    }

    /// <summary>Runs a program of the site's own. Returns the end of its output, which is empty if it fails or takes longer.</summary>
    public static async Task<string[]> OutputOfAsync(ProcessStartInfo start, TimeSpan patience)
    {
        await using var process = new CodeProcess(start);
        await ((Task)process.Exit).WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return process.Exit.IsCompleted && await process.Exit == 0 ? process.Lines : [];
    }

    /// <summary>Writes an empty line to its input. That never completes if the program cannot be started.</summary>
    public async Task SendLineAsync()
    {
        try
        {
            var input = await _input.Task;
            await input.WriteAsync("\n"u8.ToArray());

            // On Windows, the stream has a buffer.
            await input.FlushAsync();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The process has ended, which Exit reports.
        }
    }

    public async ValueTask DisposeAsync()
    {
        _stop.TrySetResult();
        await Exit;
        Attachment?.Dispose();
    }

    private int RunAndCleanUp(ProcessStartInfo start, TimeSpan grace, Action<string>? onLine)
    {
        int exitCode = Run(start, grace, onLine);
        _guard.Ended?.Invoke(exitCode);
        return exitCode;
    }

    private int Run(ProcessStartInfo start, TimeSpan grace, Action<string>? onLine)
    {
        try
        {
            using var process = Process.Start(start)!;
            var reading = Task.WhenAll(ReadAsync(process.StandardOutput, onLine), ReadAsync(process.StandardError, onLine));
            var input = process.StandardInput.BaseStream;
            _input.SetResult(input);
            Breach = WaitForEnd(process);
            input.Close();
            if (!process.WaitForExit(grace))
            {
                process.Kill(entireProcessTree: true);
                process.WaitForExit();
            }

            Task.WaitAny([reading], OutputPatience);
            if (Breach is not null)
            {
                Keep(Breach);
            }

            IsInterrupted = _guard.MayBeInterrupted && process.ExitCode >= CodeGuard.Interrupted && Breach is null && !IsStopped;
            return process.ExitCode;
        }
        catch (Win32Exception e)
        {
            Keep($"{start.FileName}: {new Win32Exception(e.NativeErrorCode).Message}");
            return -1;
        }
    }

    /// <summary>Waits until the process has ended or is to end. Returns the limit that it has exceeded, or null.</summary>
    private string? WaitForEnd(Process process)
    {
        Task[] ends = [process.WaitForExitAsync(), _stop.Task];
        while (Task.WaitAny(ends, _guard.Watch is null ? Timeout.InfiniteTimeSpan : LimitWatch.Interval) < 0)
        {
            if (_guard.Watch!.Breach(process.Id) is { } breach)
            {
                return breach;
            }
        }

        return null;
    }

    private async Task ReadAsync(StreamReader output, Action<string>? onLine)
    {
        var buffer = new char[MaxLineLength];
        var line = new StringBuilder();
        while (await output.ReadAsync(buffer) is > 0 and var count)
        {
            foreach (char letter in buffer.AsSpan(0, count))
            {
                if (letter is '\n' or '\r')
                {
                    EndLine();
                }
                else if (line.Length < MaxLineLength)
                {
                    line.Append(letter);
                }
            }
        }

        EndLine();

        void EndLine()
        {
            if (line.Length > 0)
            {
                Keep(line.ToString());
                onLine?.Invoke(line.ToString());
                line.Clear();
            }
        }
    }

    private void Keep(string line)
    {
        lock (_lines)
        {
            _lines.Enqueue(line);
            if (_lines.Count > MaxLines)
            {
                _lines.Dequeue();
            }
        }
    }
}
