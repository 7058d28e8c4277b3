using DemoFl.CommandHost;

namespace DemoFl.Cli.Tests.Hosts;

/// <summary>Runs several command lines side by side in this process. Disposal stops them.</summary>
internal sealed class SharedConsole : IAsyncDisposable
{
    private readonly EventLog<string> _lines = new();
    private readonly List<HostedCommand> _started = [];
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isDisposed;

    public IReadOnlyList<string> Lines => _lines.All;

    /// <summary>Starts a server, node or institution.</summary>
    public Task Start(params string[] args) => WatchAsync(Invoke(args));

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
        HostedCommand[] started;
        lock (_started)
        {
            _isDisposed = true;
            started = [.. _started];
        }

        Array.ForEach(started, command => command.Dispose());
        await Task.WhenAll(started.Select(command => command.Exit)).WaitAsync(Started.Patience);
    }

    private Task<int> Invoke(string[] args)
    {
        var command = new HostedCommand(args, _lines.Add, _lines.Add);
        lock (_started)
        {
            _started.Add(command);
        }

        return command.Exit;
    }

    private async Task<int> RepeatAsync(string[] args)
    {
        int code;
        while ((code = await Invoke(args)) is ExitCode.NotNow or ExitCode.Unreachable && !_isDisposed)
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
}
