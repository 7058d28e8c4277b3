namespace DemoFl.Tests;

/// <summary>A program with captured output, in a process of its own or in this one. Disposal ends it.</summary>
internal abstract class RunningProgram : IDisposable
{
    /// <summary>A generous timeout that only a hung program reaches.</summary>
    public static readonly TimeSpan Patience = Timeouts.Hang;

    /// <summary>The lines of its standard output so far.</summary>
    public IReadOnlyList<string> Lines => OutputLog.All;

    /// <summary>Standard output and standard error so far.</summary>
    public string Text => string.Join('\n', OutputLog.All.Concat(ErrorLog.All));

    protected EventLog<string> OutputLog { get; } = new();

    protected EventLog<string> ErrorLog { get; } = new();

    /// <summary>Waits for exit and returns the exit code and output.</summary>
    public async Task<(int ExitCode, string Output, string Error)> EndAsync(TimeSpan? patience = null)
    {
        try
        {
            int exitCode = await ExitAsync().WaitAsync(patience ?? Patience);
            return (exitCode, string.Join('\n', OutputLog.All), string.Concat(ErrorLog.All.Select(l => l + "\n")));
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"The program did not end. It wrote:\n{Text}");
        }
    }

    /// <summary>Waits for the first matching line of standard output.</summary>
    public Task<string> LineAsync(Func<string, bool> isWanted) => LineAsync(OutputLog, isWanted);

    /// <summary>Waits for the first matching line of standard error.</summary>
    public Task<string> ErrorLineAsync(Func<string, bool> isWanted) => LineAsync(ErrorLog, isWanted);

    public abstract void Dispose();

    /// <summary>The exit code, once all output has been captured.</summary>
    protected abstract Task<int> ExitAsync();

    private async Task<string> LineAsync(EventLog<string> lines, Func<string, bool> isWanted)
    {
        try
        {
            return await lines.WhenAsync(isWanted);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"The line did not come. There were:\n{Text}");
        }
    }
}
