using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Processes;

namespace DemoFl.Lab.Demos;

/// <summary>A process of a demonstration, over all its lives, and what it has said: an institution, one of several servers, or some nodes. Thread-safe.</summary>
internal sealed class WatchedProcess(string name, IEnumerable<string> arguments, Action<WatchedProcess, EventLine> onEvent) : IAsyncDisposable
{
    private ChildProcess? _process;

    public string Name => name;

    /// <summary>The last round that it has agreed on.</summary>
    public ulong Round { get; private set; }

    /// <summary>The hash of that round's model, where it says it.</summary>
    public string Model { get; private set; } = "";

    /// <summary>Who coordinates by its word.</summary>
    public string Coordinator { get; private set; } = "";

    /// <summary>Completes when the run is over for it, with the reason. Nodes end without a word.</summary>
    public TaskCompletionSource<RunLine.Finished> Finished { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether it has ended as it should have, or is about to.</summary>
    public bool IsOver => Finished.Task.IsCompleted || Ended == ExitCode.Success;

    /// <summary>Why the process ended where it should not have; null while it runs.</summary>
    public string? Failure => Ended is { } exitCode && !IsOver ? $"{name} ended early, with exit code {exitCode}. {_process?.Errors}" : null;

    private int? Ended => _process is { Completion: { IsCompletedSuccessfully: true } ended } ? ended.Result : null;

    public void Start() => _process = ChildProcess.Start(name, arguments, OnLine);

    /// <summary>Ends the process at once, as a crash would.</summary>
    public async Task KillAsync()
    {
        var killed = _process!;
        _process = null;
        killed.Kill();
        await killed.Completion;
        killed.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { } running)
        {
            await running.StopAsync();
            running.Dispose();
        }
    }

    private void OnLine(string line)
    {
        EventLine? happened = RunLine.Parse(line);
        switch (happened)
        {
            case RunLine.Follows m:
                Coordinator = m.Coordinator;
                break;
            case RunLine.RoundAgreed m:
                (Round, Model) = (m.Round, m.Model ?? "");
                break;
            case RunLine.Finished m:
                Finished.TrySetResult(m);
                break;
            case RunLine.Opaque:
                happened = NodeLine.Parse(line);
                break;
        }

        if (happened is not null)
        {
            onEvent(this, happened);
        }
    }
}
