using System.IO.Pipelines;
using System.Text;
using System.Threading.Channels;

namespace DemoFl.Hosting.Processes;

/// <summary>
/// A command of this program that runs in this process, with standard streams of its own. A new process would load and compile the same
/// code again, which takes longer than all the work of a small run.
/// </summary>
internal sealed class InProcessCommand : ChildCommand
{
    /// <summary>The exit codes of a process after an unhandled exception, and after SIGKILL.</summary>
    private const int Crashed = 134,
        Killed = 137;

    private readonly TaskCompletionSource<int> _exit = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _killed = new();
    private readonly LineWriter _output = new();
    private readonly LineWriter _error = new();

    public InProcessCommand(string name, Func<Task<int>> command, Action<string> onLine, Action<Diagnostic> onDiagnostic)
        : base(name)
    {
        var input = new Pipe();
        Input = new StreamWriter(input.Writer.AsStream());
        Completion = CompleteAsync(onLine, onDiagnostic);

        // A command blocks while it starts, which must not hold up the thread pool.
        var thread = new Thread(Run) { IsBackground = true, Name = name };
        thread.Start();

        void Run() => _ = RunAsync(command, new StreamReader(input.Reader.AsStream()));
    }

    protected override TextWriter Input { get; }

    /// <summary>Interrupts the command, and does not wait for its end.</summary>
    public override void Kill()
    {
        End(Killed);
        _ = _killed.CancelAsync();
    }

    public override void Dispose()
    {
        Input.Dispose();
        _output.Dispose();
        _error.Dispose();
    }

    private async Task RunAsync(Func<Task<int>> command, TextReader input)
    {
        CommandContext.Current = CommandContext.Current with
        {
            OwnsProcess = false,
            Interrupt = _killed.Token,
            Input = input,
            Output = _output,
            Error = _error,
        };
        try
        {
            End(await command());
        }
        catch (Exception e)
        {
            await CommandContext.Current.Error.WriteLineAsync($"Unhandled exception. {e}");
            End(Crashed);
        }
    }

    private void End(int exitCode)
    {
        _exit.TrySetResult(exitCode);
        _output.Complete();
        _error.Complete();
    }

    private async Task<int> CompleteAsync(Action<string> onLine, Action<Diagnostic> onDiagnostic)
    {
        await ReadAsync(_output.Lines, _error.Lines, onLine, onDiagnostic);
        return await _exit.Task;
    }

    /// <summary>Queues whole lines, and drops those that follow its completion. Takes one call at a time.</summary>
    private sealed class LineWriter : TextWriter
    {
        private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
        private readonly StringBuilder _line = new();

        public override Encoding Encoding => Encoding.UTF8;

        public IAsyncEnumerable<string> Lines => _lines.Reader.ReadAllAsync();

        public void Complete() => _lines.Writer.TryComplete();

        public override void Write(char value)
        {
            if (value == '\n')
            {
                _lines.Writer.TryWrite(_line.ToString().TrimEnd('\r'));
                _line.Clear();
            }
            else
            {
                _line.Append(value);
            }
        }
    }
}
