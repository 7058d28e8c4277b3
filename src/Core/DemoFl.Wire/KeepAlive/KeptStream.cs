using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// Writer of a long-lived stream that sends keep-alives when idle. Like any gRPC stream it allows one writer; keep-alives are serialised
/// with its writes.
/// </summary>
/// <typeparam name="T">The message.</typeparam>
internal sealed class KeptStream<T> : IAsyncStreamWriter<T>, IKeepAliveStream, IDisposable, IAsyncDisposable
    where T : class, IMessage<T>, new()
{
    private readonly KeepAlives _keeper;
    private readonly IAsyncStreamWriter<T> _stream;
    private readonly Action<T> _said;
    private readonly CancellationToken _ended;
    private readonly SemaphoreSlim _turn = new(1);
    private long _lastWrite;

    /// <param name="keeper">Schedules keep-alives.</param>
    /// <param name="stream">The underlying stream.</param>
    /// <param name="said">Called for each keep-alive sent.</param>
    /// <param name="ended">Cancelled with the call.</param>
    public KeptStream(KeepAlives keeper, IAsyncStreamWriter<T> stream, Action<T> said, CancellationToken ended)
    {
        _keeper = keeper;
        _stream = stream;
        _said = said;
        _ended = ended;
        _lastWrite = keeper.Clock.GetTimestamp();
        keeper.Add(this);
    }

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <inheritdoc/>
    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public async Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            _stream.WriteOptions = WriteOptions;
            await _stream.WriteAsync(message, cancellationToken);
        }
        finally
        {
            EndTurn();
        }
    }

    /// <summary>Stops sending keep-alives.</summary>
    public void Dispose() => _keeper.Remove(this);

    /// <summary>Stops keep-alives and waits for any write in progress, which must finish before a server call ends.</summary>
    public async ValueTask DisposeAsync()
    {
        Dispose();
        await _turn.WaitAsync();
    }

    void IKeepAliveStream.SendKeepAlive(TimeSpan fresh)
    {
        if (_keeper.Clock.GetElapsedTime(Interlocked.Read(ref _lastWrite)) >= fresh && _turn.Wait(0))
        {
            _ = SendKeepAliveAsync();
        }
    }

    private async Task SendKeepAliveAsync()
    {
        try
        {
            _stream.WriteOptions = null;
            await _stream.WriteInTimeAsync(KeepAliveMessage.Of<T>.Value, _ended);
            _said(KeepAliveMessage.Of<T>.Value);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException or OperationCanceledException)
        {
            // The call has ended; the reader reports its status.
            Dispose();
        }
        finally
        {
            EndTurn();
        }
    }

    private void EndTurn()
    {
        Interlocked.Exchange(ref _lastWrite, _keeper.Clock.GetTimestamp());
        _turn.Release();
    }
}
