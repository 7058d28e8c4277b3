using System.Text;

namespace DemoFl.Cli.Tests.Hosts;

/// <summary>Runs several command lines side by side in this process. Disposal ends their standard input, which stops them.</summary>
internal sealed class SharedConsole : IAsyncDisposable
{
    private readonly (TextReader In, TextWriter Out, TextWriter Error) _original = (Console.In, Console.Out, Console.Error);
    private readonly TaskCompletionSource<int> _endOfInput = new();
    private readonly EventLog<string> _lines = new();
    private readonly List<Task> _started = [];
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SharedConsole()
    {
        Console.SetIn(new Input(_endOfInput.Task));
        Console.SetOut(new Output(_lines));
        Console.SetError(new Output(_lines));
    }

    public IReadOnlyList<string> Lines => _lines.All;

    /// <summary>Starts a server, node or institution.</summary>
    public Task Start(params string[] args) => WatchAsync(Invoke([.. args, "--exit-with-input"]));

    public Task RunAsync(params string[] args) => SucceedAsync(WatchAsync(Invoke(args)));

    /// <summary>Repeats a client command while the server cannot answer yet, as during a cluster's first start.</summary>
    public Task RunWhenReadyAsync(string[] args) => SucceedAsync(WatchAsync(RepeatAsync(args)));

    public Task LineAsync(string part) => SucceedAsync(_lines.WhenAsync<string>(line => line.Contains(part, StringComparison.Ordinal)));

    /// <summary>Waits for the tasks, and fails as soon as any command does.</summary>
    public async Task SucceedAsync(params Task[] tasks)
    {
        var all = Task.WhenAll(tasks);
        await Task.WhenAny(all.WaitAsync(Started.Patience), _failed.Task);
        Assert.True(all.IsCompletedSuccessfully && !_failed.Task.IsCompleted, string.Join('\n', _lines.All.TakeLast(40)) + all.Exception);
    }

    public async ValueTask DisposeAsync()
    {
        _endOfInput.SetResult(-1);
        await Task.WhenAll(_started).WaitAsync(Started.Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Console.SetIn(_original.In);
        Console.SetOut(_original.Out);
        Console.SetError(_original.Error);
    }

    /// <summary>Parses one line at a time, because commands share their option objects.</summary>
    private Task<int> Invoke(string[] args)
    {
        lock (_started)
        {
            var command = CommandLine.InvokeAsync(args);
            _started.Add(command);
            return command;
        }
    }

    private async Task<int> RepeatAsync(string[] args)
    {
        int code;
        while ((code = await Invoke(args)) is ExitCode.NotNow or ExitCode.Unreachable && !_endOfInput.Task.IsCompleted)
        {
            await Task.Delay(100);
        }

        return code;
    }

    private async Task WatchAsync(Task<int> command)
    {
        if (await command != ExitCode.Success)
        {
            _failed.TrySetResult();
        }
    }

    private sealed class Input(Task<int> end) : TextReader
    {
        public override int Read() => end.GetAwaiter().GetResult();
    }

    private sealed class Output(EventLog<string> lines) : TextWriter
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

            lines.Add(_line.ToString());
            _line.Clear();
        }
    }
}
