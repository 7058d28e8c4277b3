using System.Diagnostics;
using System.Globalization;
using DemoFl.Coordinator.Events;

namespace DemoFl.Lab.Demos;

/// <summary>Supervises a demo's child processes and prints timestamped narration. Thread-safe. Disposal ends all processes.</summary>
internal sealed class Scene : IAsyncDisposable
{
    private static readonly TimeSpan LookAround = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<WatchedProcess> _all = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TimeSpan Elapsed => _clock.Elapsed;

    /// <summary>Formats the time elapsed since a <see cref="Stopwatch"/> timestamp.</summary>
    public static string Seconds(long since) =>
        string.Create(CultureInfo.InvariantCulture, $"{Stopwatch.GetElapsedTime(since).TotalSeconds:0.0} s");

    /// <summary>Adds a process without starting it.</summary>
    /// <param name="name">Display name.</param>
    /// <param name="arguments">Arguments to <c>demofl</c>.</param>
    /// <param name="onEvent">Handles the process's events. Calls are serialised across all processes.</param>
    public WatchedProcess Add(string name, IEnumerable<string> arguments, Action<WatchedProcess, EventLine> onEvent)
    {
        var process = new WatchedProcess(name, arguments, (speaker, line) =>
        {
            lock (_gate)
            {
                onEvent(speaker, line);
                _changed.TrySetResult();
                _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        });
        _all.Add(process);
        return process;
    }

    public void Say(string text) =>
        CommandContext.Current.Output.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{_clock.Elapsed.TotalSeconds, 5:0.0} s  {text}")
        );

    /// <summary>Waits until the condition holds, checking it after each event.</summary>
    /// <exception cref="CliException">A process failed or the run ended first.</exception>
    public async Task WhenAsync(Func<bool> condition, CancellationToken cancellation)
    {
        while (true)
        {
            bool isOver = _all.TrueForAll(p => p.IsOver);
            Task changed;
            lock (_gate)
            {
                if (condition())
                {
                    return;
                }

                changed = _changed.Task;
            }

            if (_all.Select(p => p.Failure).FirstOrDefault(f => f is not null) is { } failure)
            {
                throw new CliException(failure, ExitCode.Failed);
            }

            if (isOver)
            {
                throw new CliException("The run was over before everything had been shown. Give it more rounds: --set rounds=N.");
            }

            await Task.WhenAny(changed, Task.Delay(LookAround, cancellation));
            cancellation.ThrowIfCancellationRequested();
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_all.Select(p => p.DisposeAsync().AsTask()));
}
