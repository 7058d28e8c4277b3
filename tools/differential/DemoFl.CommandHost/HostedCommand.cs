using System.Text;
using DemoFl.Cli;
using DemoFl.Diagnostics;
using DemoFl.Tests;

namespace DemoFl.CommandHost;

/// <summary>A command line that runs in this process, in the working folder and environment of the caller's context.</summary>
internal sealed class HostedCommand : IDisposable
{
    /// <summary>The exit code of a process after an unhandled exception.</summary>
    private const int Crashed = 134;

    private readonly CancellationTokenSource _interrupt = new();
    private readonly TaskCompletionSource _endOfInput = new();

    /// <summary>Starts the command. Each callback gets whole lines, one at a time.</summary>
    public HostedCommand(string[] arguments, Action<string> onOutput, Action<string> onError)
    {
        // A command blocks while it starts, which must not hold up the thread pool.
        Exit = Task
            .Factory.StartNew(
                () => RunAsync(arguments, onOutput, onError),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            )
            .Unwrap();
    }

    public Task<int> Exit { get; }

    /// <summary>Interrupts the command as Ctrl-C would, and ends its standard input. Does not wait for its end.</summary>
    public void Dispose()
    {
        _endOfInput.TrySetResult();
        _ = _interrupt.CancelAsync();
    }

    private async Task<int> RunAsync(string[] arguments, Action<string> onOutput, Action<string> onError)
    {
        using var output = new LineWriter(onOutput);
        using var error = new LineWriter(onError);
        CommandContext.Current = CommandContext.Current with
        {
            Interrupt = _interrupt.Token,
            Clock = PatientClock.Shared,
            Input = new SilentInput(_endOfInput.Task),
            Output = output,
            Error = error,
        };
        try
        {
            return await CommandLine.InvokeAsync(arguments);
        }
        catch (Exception e)
        {
            await CommandContext.Current.Error.WriteLineAsync($"Unhandled exception. {e}");
            return Crashed;
        }
        finally
        {
            _endOfInput.TrySetResult();
        }
    }

    private sealed class SilentInput(Task end) : TextReader
    {
        public override int Read()
        {
            end.Wait();
            return -1;
        }
    }

    private sealed class LineWriter(Action<string> onLine) : TextWriter
    {
        private readonly StringBuilder _line = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (value != '\n')
            {
                _line.Append(value);
                return;
            }

            onLine(_line.ToString().TrimEnd('\r'));
            _line.Clear();
        }

        protected override void Dispose(bool disposing)
        {
            if (_line.Length > 0)
            {
                Write('\n');
            }

            base.Dispose(disposing);
        }
    }
}
