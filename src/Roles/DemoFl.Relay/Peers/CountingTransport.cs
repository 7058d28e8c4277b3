using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace DemoFl.Relay.Peers;

/// <summary>A pass-through transport that counts the bytes consumed.</summary>
internal abstract class CountingTransport(IDuplexPipe transport) : PipeReader, IDuplexPipe
{
    private ReadOnlySequence<byte> _read;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    /// <summary>The underlying reader, which bypasses counting.</summary>
    protected PipeReader Uncounted { get; } = transport.Input;

    public override bool TryRead(out ReadResult result)
    {
        bool there = Uncounted.TryRead(out result);
        _read = there ? result.Buffer : default;
        return there;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (!_read.IsEmpty)
        {
            Count(_read.Slice(0, consumed).Length);
        }

        _read = default;
        Uncounted.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => Uncounted.CancelPendingRead();

    public override void Complete(Exception? exception = null) => Uncounted.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => Uncounted.CompleteAsync(exception);

    /// <summary>Called with the number of newly consumed bytes.</summary>
    protected abstract void Count(long bytes);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    protected async ValueTask<ReadResult> ReadCountedAsync(CancellationToken cancellation)
    {
        var result = await Uncounted.ReadAsync(cancellation);
        _read = result.Buffer;
        return result;
    }
}
