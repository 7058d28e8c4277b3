using DemoFl.Wire;

namespace DemoFl.Hosting.Processes;

/// <summary>
/// A command that this one has started. It stops in order when its standard input closes. Its output arrives line by line, and the end of
/// its error output is kept for messages.
/// </summary>
internal abstract class ChildCommand(string name) : IDisposable
{
    private const int ErrorLinesKept = 20;
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(10);

    private readonly Queue<string> _errors = new();

    public string Name => name;

    /// <summary>The exit code, when the command has ended and its output has been read.</summary>
    public Task<int> Completion { get; protected set; } = null!;

    /// <summary>The last lines of standard error: its final message, or its log if it has none.</summary>
    public string Errors
    {
        get
        {
            lock (_errors)
            {
                string[] said = [.. _errors.Where(line => !LineFormatter.IsLog(line))];
                return string.Join(Environment.NewLine, said.Length > 0 ? said : _errors);
            }
        }
    }

    protected abstract TextWriter Input { get; }

    /// <summary>Writes a line to the command's standard input.</summary>
    public void Send(string line)
    {
        try
        {
            Input.WriteLine(line);
            Input.Flush();
        }
        catch (IOException)
        {
            // It has ended, which Completion reports.
        }
    }

    /// <summary>Lets the command stop in order; kills it when it does not.</summary>
    public async Task StopAsync()
    {
        try
        {
            Input.Close();
        }
        catch (IOException)
        {
            // It has ended by itself.
        }

        if (!await ChangeSignal.EndsWithinAsync(Completion, StopPatience))
        {
            Kill();
            await Completion;
        }
    }

    /// <summary>Ends the command at once, as a crash would.</summary>
    public abstract void Kill();

    public abstract void Dispose();

    /// <summary>Passes on the lines of the output, and the diagnostics among the errors, until both streams end.</summary>
    protected async Task ReadAsync(
        IAsyncEnumerable<string> output,
        IAsyncEnumerable<string> errors,
        Action<string> onLine,
        Action<Diagnostic>? onDiagnostic
    )
    {
        var reading = ReadErrorsAsync(errors, onDiagnostic);
        await foreach (string line in output)
        {
            onLine(line);
        }

        await reading;
    }

    private async Task ReadErrorsAsync(IAsyncEnumerable<string> errors, Action<Diagnostic>? onDiagnostic)
    {
        await foreach (string line in errors)
        {
            if (onDiagnostic is not null && DiagnosticLine.Parse(line) is { } diagnostic)
            {
                onDiagnostic(diagnostic);
                continue;
            }

            lock (_errors)
            {
                _errors.Enqueue(line);
                if (_errors.Count > ErrorLinesKept)
                {
                    _errors.Dequeue();
                }
            }
        }
    }
}
