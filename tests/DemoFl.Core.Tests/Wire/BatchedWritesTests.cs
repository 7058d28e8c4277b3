using System.Threading.Channels;
using Grpc.Core;

namespace DemoFl.Wire.Tests;

public sealed class BatchedWritesTests
{
    [Fact]
    public async Task Drain_Bursts_KeepsTheOrderAndFlushesOnlyTheLastOfEach()
    {
        var queue = Channel.CreateUnbounded<int>();
        var stream = new RecordingWriter();
        await queue.Writer.WriteAsync(1);
        await queue.Writer.WriteAsync(2);
        await queue.Writer.WriteAsync(3);

        var draining = BatchedWrites.DrainAsync(queue.Reader, stream, stream.WriteAsync, CancellationToken.None);
        Assert.Equal([(1, false), (2, false), (3, true)], stream.Written);

        await queue.Writer.WriteAsync(4);
        queue.Writer.Complete();
        await draining;
        Assert.Equal([(4, true)], stream.Written.Skip(3));
    }

    private sealed class RecordingWriter : IAsyncStreamWriter<int>
    {
        public WriteOptions? WriteOptions { get; set; }

        public List<(int Message, bool IsFlushed)> Written { get; } = [];

        public Task WriteAsync(int message)
        {
            Written.Add((message, WriteOptions?.Flags != WriteFlags.BufferHint));
            return Task.CompletedTask;
        }
    }
}
