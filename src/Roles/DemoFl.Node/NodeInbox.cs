using System.Threading.Channels;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Node;

/// <summary>What waits for a node's loop: what the loop owes itself, then the server's and other nodes' word. Thread-safe for writers; one reader.</summary>
/// <param name="clock">The loop's clock.</param>
/// <param name="receivesVectors">Whether parties send their vectors to the leaders, as in the rotating layout.</param>
internal sealed class NodeInbox(TimeProvider clock, bool receivesVectors)
{
    /// <summary>The pieces of vectors that may wait. Further ones make their senders wait, so that no vector piles up in memory.</summary>
    internal const int MaxPieces = 8;

    private const int MailCapacity = 65_536;

    /// <summary>Has an item for each piece in the mail.</summary>
    private readonly Channel<bool> _pieces = Channel.CreateBounded<bool>(MaxPieces);

    private readonly Queue<object> _own = new();
    private readonly LoopInbox<object> _inbox = new(new NodeInput.Tick(), MailCapacity, clock);

    public TimeSpan Now => _inbox.Now;

    /// <summary>Called by the loop alone: it does not go through the mail, where, waiting for room, the loop would wait for itself.</summary>
    public void Owe(NodeInput input) => _own.Enqueue(input);

    /// <summary>Likewise for an envelope between this node's own party and leader.</summary>
    public void Owe(V1.Envelope envelope) => _own.Enqueue(envelope);

    /// <summary>Waits for room. What comes after the session's end is dropped: nobody waits for it any more.</summary>
    public async ValueTask PostAsync(NodeInput input)
    {
        try
        {
            await _inbox.PostAsync(input);
        }
        catch (Exception e) when (e is ChannelClosedException or OperationCanceledException)
        {
            // The session is over. A channel that a cancellation has closed throws that cancellation itself.
        }
    }

    /// <summary>A beat does not queue behind the mail: a leader with much to do is alive, one whose loop is stuck is not.</summary>
    public void Post(ServerMessage.Beat beat) => _inbox.PostUrgent(new NodeInput.FromServer(beat), wakes: true);

    /// <summary>Moves a stream into the mail, but for what says nothing; its end is the mail's.</summary>
    public async Task PumpAsync<T>(IAsyncStreamReader<T> stream, CancellationToken cancellation)
        where T : class, IMessage<T>, new()
    {
        try
        {
            while (await stream.MoveNext(cancellation))
            {
                if (IsPiece(stream.Current))
                {
                    await _pieces.Writer.WriteAsync(true, cancellation);
                }

                if (!stream.Current.IsKeepAlive())
                {
                    await _inbox.PostAsync(stream.Current, cancellation);
                }
            }

            _inbox.Close();
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or IOException or ChannelClosedException)
        {
            _inbox.Close(e);
        }
    }

    /// <inheritdoc cref="LoopInbox{T}.NextAsync"/>
    public async ValueTask<object> NextAsync(TimeSpan? deadline, CancellationToken cancellation)
    {
        if (_own.TryDequeue(out object? own))
        {
            return own;
        }

        object item = await _inbox.NextAsync(deadline, cancellation);
        if (IsPiece(item))
        {
            _pieces.Reader.TryRead(out _);
        }

        return item;
    }

    /// <summary>In other layouts, large envelopes are leaders' messages to each other, which the relay refuses if they must wait.</summary>
    private bool IsPiece(object item) => receivesVectors && item is V1.Envelope { Content.Length: > WireLimits.PieceBytes / 2 };
}
