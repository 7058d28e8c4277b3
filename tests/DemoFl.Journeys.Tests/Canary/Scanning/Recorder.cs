namespace DemoFl.Canary.Tests.Scanning;

/// <summary>Stands between nodes and their server and keeps every byte of either direction. Thread-safe.</summary>
internal sealed class Recorder(Uri server) : LocalWire(server)
{
    private const int MaxRecordedBytes = 64 << 20;

    private readonly Lock _gate = new();
    private readonly List<MemoryStream> _streams = [];
    private readonly List<(long Bytes, TaskCompletionSource Reached)> _waiting = [];
    private long _toServer;
    private long _recorded;

    /// <summary>The bytes that went to the server so far.</summary>
    public long Sent => Interlocked.Read(ref _toServer);

    /// <summary>Waits until so many bytes went to the server in all.</summary>
    public Task SentAsync(long bytes)
    {
        lock (_gate)
        {
            if (_toServer >= bytes)
            {
                return Task.CompletedTask;
            }

            var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Add((bytes, reached));
            return reached.Task;
        }
    }

    /// <summary>The forms that are in what was recorded so far.</summary>
    public SortedSet<string> Scan(Needles needles)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        foreach (byte[] stream in Recorded())
        {
            needles.Find(stream, found);
        }

        return found;
    }

    /// <summary>Every stream so far, each connection's two directions apart.</summary>
    public IReadOnlyList<byte[]> Recorded()
    {
        lock (_gate)
        {
            return [.. _streams.Select(s => s.ToArray())];
        }
    }

    protected override Action<ReadOnlyMemory<byte>> Follow(bool isToServer)
    {
        var record = new MemoryStream();
        lock (_gate)
        {
            _streams.Add(record);
        }

        return bytes => Keep(record, bytes.Span, isToServer);
    }

    private void Keep(MemoryStream record, ReadOnlySpan<byte> bytes, bool isToServer)
    {
        lock (_gate)
        {
            _recorded += bytes.Length;
            if (_recorded > MaxRecordedBytes)
            {
                throw new InvalidOperationException($"More than {MaxRecordedBytes} bytes went by.");
            }

            record.Write(bytes);
            _toServer += isToServer ? bytes.Length : 0;
            foreach (var (_, reached) in _waiting.Where(w => w.Bytes <= _toServer))
            {
                reached.TrySetResult();
            }
        }
    }
}
