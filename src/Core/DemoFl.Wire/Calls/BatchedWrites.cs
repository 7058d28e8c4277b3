using System.Threading.Channels;
using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>Lets consecutive messages share a packet. Each flush costs a system call here, and wakes several threads at the peer.</summary>
internal static class BatchedWrites
{
    /// <summary>The message waits for the next flushed one, or for the end of the stream.</summary>
    public static readonly WriteOptions Unflushed = new(WriteFlags.BufferHint);

    /// <summary>Writes a queue's messages in order until it is closed, and flushes whenever no further one waits.</summary>
    /// <param name="queue">Has no other reader.</param>
    /// <param name="stream">The stream whose options are set before each write.</param>
    /// <param name="write">Writes a message to that stream.</param>
    /// <param name="cancellation">Ends the wait for messages.</param>
    public static async Task DrainAsync<T>(
        ChannelReader<T> queue,
        IAsyncStreamWriter<T> stream,
        Func<T, Task> write,
        CancellationToken cancellation
    )
    {
        while (await queue.WaitToReadAsync(cancellation))
        {
            while (queue.TryRead(out var message))
            {
                stream.WriteOptions = queue.TryPeek(out _) ? Unflushed : null;
                await write(message);
            }
        }
    }
}
