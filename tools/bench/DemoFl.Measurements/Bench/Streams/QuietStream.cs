using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Measurements.Bench.Streams;

/// <summary>A connection to <see cref="BareServer"/> with one open call that carries only keep-alives.</summary>
internal sealed class QuietStream : IDisposable
{
    private readonly GrpcChannel _channel;
    private readonly AsyncServerStreamingCall<Beat> _call;

    private QuietStream(Uri server)
    {
        _channel = Connection.OpenChannel(server);
        _call = new Flow.FlowClient(_channel).Idle(new Order());
    }

    public static async Task<IDisposable> OpenAsync(Uri server)
    {
        var stream = new QuietStream(server);
        await stream._call.ResponseStream.MoveNext();
        return stream;
    }

    public void Dispose()
    {
        _call.Dispose();
        _channel.Dispose();
    }
}
