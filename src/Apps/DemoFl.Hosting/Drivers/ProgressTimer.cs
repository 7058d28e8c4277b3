using System.Diagnostics;

namespace DemoFl.Hosting.Drivers;

/// <summary>Reports why a request waits once it has taken two seconds: at each change, and every ten seconds. Thread-safe.</summary>
internal sealed class ProgressTimer : IAsyncDisposable
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Repeat = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Lock _gate = new();
    private readonly Action<string, TimeSpan> _report;
    private readonly Timer _timer;
    private volatile string _reason;
    private string? _reported;
    private TimeSpan _reportedAt;

    public ProgressTimer(string reason, Action<string, TimeSpan> report)
    {
        _reason = reason;
        _report = report;
        _timer = new Timer(_ => Look(), null, Silence, Tick);
    }

    public void Set(string reason) => _reason = TextTable.Printable(reason);

    /// <summary>Nothing is reported once this has completed.</summary>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void Look()
    {
        using var scope = _gate.EnterScope();
        string reason = _reason;
        if (reason == _reported && _watch.Elapsed - _reportedAt < Repeat)
        {
            return;
        }

        _reported = reason;
        _reportedAt = _watch.Elapsed;
        try
        {
            _report(reason, _reportedAt);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The reader has gone, and an exception in a timer would end the process.
        }
    }
}
