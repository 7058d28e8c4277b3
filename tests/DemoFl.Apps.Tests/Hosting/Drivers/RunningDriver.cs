using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using DemoFl.Cli;
using DemoFl.Cli.Commands.Drive;
using DemoFl.Diagnostics;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Tests.Drivers;

/// <summary><c>demofl drive</c> in this process, with the library's side of its dialogue. Disposal ends its input.</summary>
internal sealed class RunningDriver : IAsyncDisposable
{
    private readonly BlockingCollection<string> _input = [];
    private readonly EventLog<string> _events = new();
    private readonly TemporaryFolder _exchange = new();
    private readonly Task<int> _exit;

    public RunningDriver(params string[] arguments) => _exit = Task.Run(() => RunAsync(arguments));

    /// <summary>The lines of standard error.</summary>
    public EventLog<string> Messages { get; } = new();

    public string RequestFile => _exchange["request"];

    public CallValue Reply => ValueReader.ReadFile(_exchange["reply"], long.MaxValue)!;

    /// <summary>The reply as <c>demofl job call</c> prints it.</summary>
    public string ReplyJson => CallJson.TextOf(Reply);

    public void Send(string line) => _input.Add(line);

    /// <summary>The next event that is no progress, without the versions, which depend on the machine.</summary>
    public async Task<string> NextAsync()
    {
        while (true)
        {
            var next = _events.NextAsync<string>();
            await Task.WhenAny(next);
            Assert.True(next.IsCompletedSuccessfully, string.Join('\n', Messages.All));
            if (!(await next).StartsWith("""{"event":"progress",""", StringComparison.Ordinal))
            {
                return Regex.Replace(await next, ""","versions":\{.*\}(?=\})""", "");
            }
        }
    }

    public Task<string> EventAsync(string part) => _events.WhenAsync<string>(line => line.Contains(part, StringComparison.Ordinal));

    public void Write(MapValue? arguments = null, MapValue? bySite = null, CallValue? returns = null)
    {
        var request = new MapValue
        {
            ["arguments"] = arguments ?? new MapValue(),
            ["siteArguments"] = bySite,
            ["returns"] = returns,
        };
        File.WriteAllBytes(RequestFile, ValueFormat.ToBytes([request]));
    }

    /// <summary>Makes a call, and returns the event that ends it.</summary>
    public Task<string> CallAsync(string function, MapValue? arguments = null, MapValue? bySite = null, CallValue? returns = null)
    {
        Write(arguments, bySite, returns);
        return CallWrittenAsync(function);
    }

    public Task<string> CallWrittenAsync(string function)
    {
        Send($$"""{"op":"call","function":"{{function}}"}""");
        return NextAsync();
    }

    /// <summary>Waits for the command to end by itself.</summary>
    public async Task<(int ExitCode, string Error)> EndAsync() => (await _exit.WaitAsync(Timeouts.Hang), string.Join('\n', Messages.All));

    public async ValueTask DisposeAsync()
    {
        _input.CompleteAdding();
        await EndAsync();
        _exchange.Dispose();
    }

    private async Task<int> RunAsync(string[] arguments)
    {
        CommandContext.Current = CommandContext.Current with
        {
            Input = new QueuedInput(_input),
            Output = new LineWriter(_events),
            Error = new LineWriter(Messages),
        };
        try
        {
            return await CommandLine.InvokeAsync(["drive", "--exchange", _exchange.Path, .. arguments]);
        }
        finally
        {
            _events.End();
        }
    }

    private sealed class QueuedInput(BlockingCollection<string> lines) : TextReader
    {
        public override string? ReadLine() => lines.TryTake(out string? line, Timeout.Infinite) ? line : null;
    }

    private sealed class LineWriter(EventLog<string> lines) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void WriteLine(string? value) => lines.Add(value ?? "");
    }
}
