using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Measurements.Bench.Streams;

/// <summary>A connection to <see cref="BareServer"/>'s twin, which says each short message back: as much work as to relay it to somebody else.</summary>
internal sealed class BareTalk : IDisposable
{
    private static readonly Piece Short = new() { Bytes = ByteString.CopyFrom(new byte[64]) };

    private readonly GrpcChannel _channel;
    private readonly AsyncDuplexStreamingCall<Piece, Piece> _call;

    public BareTalk(Uri server)
    {
        _channel = Connection.OpenChannel(server);
        _call = new Flow.FlowClient(_channel).Exchange();
    }

    /// <summary>Says some messages at once and waits for them all, so many times.</summary>
    public async Task ExchangeAsync(int atOnce, int times)
    {
        for (int time = 0; time < times; time++)
        {
            for (int i = 0; i < atOnce; i++) await _call.RequestStream.WriteAsync(Short);
            for (int i = 0; i < atOnce; i++) await _call.ResponseStream.MoveNext();
        }
    }

    public void Dispose()
    {
        _call.Dispose();
        _channel.Dispose();
    }
}
