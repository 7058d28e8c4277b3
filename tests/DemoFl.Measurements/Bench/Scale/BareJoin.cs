using DemoFl.Measurements.Bench.Streams;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>The words that a party cannot but exchange until it has keys, over gRPC as it comes, to a server that says each back; none is read, signed or sealed.</summary>
internal sealed class BareJoin : IDisposable
{
    /// <summary>The join for a challenge, the proof for the admission, and offers for the word that there are keys.</summary>
    private const int WithServer = 3;

    private static readonly Piece Short = new() { Bytes = ByteString.CopyFrom(new byte[64]) };

    private readonly GrpcChannel _control, _bulk;
    private readonly AsyncDuplexStreamingCall<Piece, Piece> _attend, _link;

    private BareJoin(Uri server)
    {
        (_control, _bulk) = (Connection.OpenChannel(server), Connection.OpenChannel(server));
        (_attend, _link) = (new Flow.FlowClient(_control).Exchange(), new Flow.FlowClient(_bulk).Exchange());
    }

    /// <summary>Opens both connections, talks to the server, and gives each leader an answer for a confirmation.</summary>
    public static async Task<IDisposable> OpenAsync(Uri server, int leaders)
    {
        var join = new BareJoin(server);
        await ExchangeAsync(join._attend, WithServer);
        await ExchangeAsync(join._link, leaders);
        return join;
    }

    public void Dispose() => Array.ForEach<IDisposable>([_attend, _link, _control, _bulk], part => part.Dispose());

    private static async Task ExchangeAsync(AsyncDuplexStreamingCall<Piece, Piece> call, int times)
    {
        for (int i = 0; i < times; i++)
        {
            await call.RequestStream.WriteAsync(Short);
            await call.ResponseStream.MoveNext();
        }
    }
}
