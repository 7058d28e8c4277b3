using System.Collections.Concurrent;

namespace DemoFl.Wire;

/// <summary>
/// Sends keep-alives on idle streams. Reverse proxies close those (nginx after a minute) and ignore HTTP/2 pings. One timer wheel serves
/// all streams, so that thousands do not send at once. Thread-safe.
/// </summary>
/// <param name="clock">Drives the timer.</param>
internal sealed class KeepAlives(TimeProvider clock) : IDisposable
{
    private const int Turns = 24;

    /// <summary>Tick interval of the timer wheel.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(250);

    /// <summary>A stream written to this recently skips its keep-alive.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<IKeepAliveStream, bool>[] _turns =
    [
        .. Enumerable.Range(0, Turns).Select(_ => new ConcurrentDictionary<IKeepAliveStream, bool>()),
    ];
    private ITimer? _timer;
    private int _added;
    private int _turn;
    private bool _disposed;

    /// <summary>The most time between two messages on a stream: 8 s.</summary>
    public static TimeSpan LongestSilence => (Turns * Pace) + Fresh;

    internal TimeProvider Clock => clock;

    /// <summary>Stops sending keep-alives.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            _timer?.Dispose();
        }
    }

    internal void Add(IKeepAliveStream stream)
    {
        lock (_gate)
        {
            _turns[_added++ % Turns][stream] = true;
            _timer ??= _disposed ? null : clock.CreateTimer(static all => ((KeepAlives)all!).Next(), this, Pace, Pace);
        }
    }

    internal void Remove(IKeepAliveStream stream)
    {
        foreach (var turn in _turns)
        {
            turn.TryRemove(stream, out _);
        }
    }

    private void Next()
    {
        foreach (var (stream, _) in _turns[(uint)Interlocked.Increment(ref _turn) % Turns])
        {
            stream.SendKeepAlive(Fresh);
        }
    }
}
