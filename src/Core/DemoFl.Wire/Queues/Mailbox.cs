using System.Threading.Channels;
using DemoFl.V1;

namespace DemoFl.Wire;

/// <summary>
/// What waits for one receiver: short messages, refused when too many wait, and the pieces of bulk transfers, which make their sender
/// wait. Short messages go first. Thread-safe for senders; one reader, with one cancellation for all it takes.
/// </summary>
internal sealed class Mailbox
{
    /// <summary>Short messages that may wait.</summary>
    public const int MaxShort = 16_384;

    /// <summary>What short messages that wait may hold together, in bytes: 2 kB each, were they that many.</summary>
    public const long MaxShortBytes = 32L * 1024 * 1024;

    /// <summary>Bulk envelopes that may wait: 256 KiB of 64 KiB pieces, which are still in the processor's cache when they leave. The sender's window holds more.</summary>
    public const int MaxBulk = 4;

    private readonly Channel<Envelope> _short = Channel.CreateBounded<Envelope>(new BoundedChannelOptions(MaxShort) { SingleReader = true });
    private readonly Channel<Envelope> _bulk = Channel.CreateBounded<Envelope>(new BoundedChannelOptions(MaxBulk) { SingleReader = true });

    private long _shortBytes;

    // Kept from one wait to the next: a wait that is given up would stay in its channel's list until something comes.
    private Task<bool>? _shortReady;
    private Task<bool>? _bulkReady;

    /// <summary>What waits now.</summary>
    public (int Short, int Bulk) Depth => (_short.Reader.Count, _bulk.Reader.Count);

    /// <summary>False when full or closed.</summary>
    public bool TryPost(Envelope envelope)
    {
        if (Interlocked.Add(ref _shortBytes, envelope.Content.Length) <= MaxShortBytes && _short.Writer.TryWrite(envelope))
        {
            return true;
        }

        Interlocked.Add(ref _shortBytes, -envelope.Content.Length);
        return false;
    }

    /// <summary>Posts a bulk envelope at once; false when full or closed.</summary>
    public bool TryPostBulk(Envelope envelope) => _bulk.Writer.TryWrite(envelope);

    /// <summary>Waits for room.</summary>
    /// <exception cref="OperationCanceledException">There was none in time.</exception>
    /// <exception cref="ChannelClosedException">The receiver is gone.</exception>
    public ValueTask PostBulkAsync(Envelope envelope, CancellationToken cancellation) => _bulk.Writer.WriteAsync(envelope, cancellation);

    /// <summary>Takes nothing more; what waits can still be taken.</summary>
    public void Close()
    {
        _short.Writer.TryComplete();
        _bulk.Writer.TryComplete();
    }

    /// <summary>The next envelope, or null when the mailbox is closed.</summary>
    public async ValueTask<Envelope?> TakeAsync(CancellationToken cancellation)
    {
        while (true)
        {
            if (_short.Reader.TryRead(out var envelope))
            {
                Interlocked.Add(ref _shortBytes, -envelope.Content.Length);
                return envelope;
            }

            if (_bulk.Reader.TryRead(out envelope))
            {
                return envelope;
            }

            _shortReady ??= _short.Reader.WaitToReadAsync(cancellation).AsTask();
            _bulkReady ??= _bulk.Reader.WaitToReadAsync(cancellation).AsTask();
            if (!await await Task.WhenAny(_shortReady, _bulkReady))
            {
                return null;
            }

            _shortReady = _shortReady.IsCompleted ? null : _shortReady;
            _bulkReady = _bulkReady.IsCompleted ? null : _bulkReady;
        }
    }
}
