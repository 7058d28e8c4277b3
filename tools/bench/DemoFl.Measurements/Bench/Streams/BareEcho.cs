using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Measurements.Bench.Streams;

/// <summary>An echo connection to <see cref="BareServer"/>. Echoing a short message costs as much as relaying it.</summary>
internal sealed class BareEcho : IDisposable
{
    private static readonly Piece Short = new() { Bytes = ByteString.CopyFrom(new byte[64]) };

    private readonly GrpcChannel _channel;
    private readonly AsyncDuplexStreamingCall<Piece, Piece> _call;

    public BareEcho(Uri server)
    {
        _channel = Connection.OpenChannel(server);
        _call = new Flow.FlowClient(_channel).Exchange();
    }

    /// <summary>Repeatedly sends a batch of messages and waits for all echoes.</summary>
    public async Task ExchangeAsync(int atOnce, int times)
    {
        for (int time = 0; time < times; time++)
        {
            for (int i = 0; i < atOnce; i++)
                await _call.RequestStream.WriteAsync(Short);
            for (int i = 0; i < atOnce; i++)
                await _call.ResponseStream.MoveNext();
        }
    }

    public void Dispose()
    {
        _call.Dispose();
        _channel.Dispose();
    }
}
