namespace DemoFl.Identity;

/// <summary>A hot-reloaded file, which provides its latest valid contents. Thread-safe.</summary>
/// <typeparam name="T">The parsed contents.</typeparam>
internal sealed class FollowedFile<T>
{
    /// <summary>The minimum interval between checks.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly Func<string, T> _read;
    private readonly Action<string> _complain;
    private readonly TimeProvider _clock;
    private FileStamp _loaded;
    private FileStamp _seen;
    private T _current;
    private long _polledAt;

    /// <param name="path">The file.</param>
    /// <param name="read">Parses the file, or throws an <see cref="IdentityFileException"/>.</param>
    /// <param name="complain">Called once per invalid version of the file. The previous contents stay in use.</param>
    /// <param name="begin">An alternative parser for the first load, if the file may be missing or errors are reported differently.</param>
    /// <param name="clock">Times the checks; null for the system's.</param>
    /// <exception cref="IdentityFileException">The first load fails.</exception>
    public FollowedFile(
        string path,
        Func<string, T> read,
        Action<string> complain,
        Func<string, T>? begin = null,
        TimeProvider? clock = null
    )
    {
        _clock = clock ?? TimeProvider.System;
        _polledAt = _clock.GetTimestamp();
        _path = path;
        _read = read;
        _complain = complain;
        _loaded = FileStamp.Of(path);
        _current = (begin ?? read)(path);
    }

    /// <summary>The contents, at most a second or two out of date.</summary>
    public T Current
    {
        get
        {
            lock (_gate)
            {
                if (_clock.GetElapsedTime(_polledAt) >= PollInterval)
                {
                    _polledAt = _clock.GetTimestamp();
                    Poll();
                }

                return _current;
            }
        }
    }

    /// <summary>
    /// Reloads once the file is stable, to avoid reading a partial write. Stable means unchanged since the last check, or last written a
    /// while ago, so that the first access in hours does not get stale contents.
    /// </summary>
    private void Poll()
    {
        var before = _seen;
        var now = FileStamp.Of(_path);
        _seen = now;
        bool isStable = now == before || (now != default && _clock.GetUtcNow().UtcDateTime - now.ChangedAt > Settled);
        if (now == _loaded || !isStable)
        {
            return;
        }

        _loaded = now;
        try
        {
            _current = _read(_path);
        }
        catch (IdentityFileException e)
        {
            _complain($"{e.Message} The previous version stays in use.");
        }
    }
}
