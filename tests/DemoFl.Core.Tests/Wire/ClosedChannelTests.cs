using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Wire.Tests;

/// <summary>A failover closes a channel that a node is joining on. The node then connects again, as after any lost connection.</summary>
public sealed class ClosedChannelTests
{
    [Fact]
    public void Call_OnAClosedChannel_IsUnavailable()
    {
        var channel = GrpcChannel.ForAddress("http://127.0.0.1:0");
        var client = new V1.Coordinator.CoordinatorClient(new GuardedInvoker(channel));
        channel.Dispose();

        Assert.Equal(StatusCode.Unavailable, Assert.Throws<RpcException>(() => client.Attend()).StatusCode);
        Assert.Equal(StatusCode.Unavailable, Assert.Throws<RpcException>(() => new GuardedInvoker(channel)).StatusCode);
    }

    [Fact]
    public async Task Read_OfADisposedCall_IsUnavailable()
    {
        var responses = new GuardedResponses<string>(new DisposedStream());

        var failure = await Assert.ThrowsAsync<RpcException>(() => responses.MoveNext(CancellationToken.None));

        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
    }

    private sealed class DisposedStream : IAsyncStreamReader<string>
    {
        public string Current => "";

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromException<bool>(new ObjectDisposedException("call"));
    }
}
