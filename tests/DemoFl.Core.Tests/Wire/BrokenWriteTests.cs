using System.Net;
using System.Net.Sockets;
using DemoFl.V1;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Wire.Tests;

/// <summary>A disconnect during a write fails the call just as during a read, whatever the HTTP error.</summary>
public sealed class BrokenWriteTests
{
    /// <summary>The initial HTTP/2 flow-control window (RFC 9113, 6.9.2).</summary>
    private const int Window = 65_535;

    private static readonly TimeSpan Patience = Timeouts.Hang;

    private static readonly byte[] Settings = [0, 0, 0, 4, 0, 0, 0, 0, 0];

    /// <summary>GOAWAY with NO_ERROR and no last stream; RST_STREAM with REFUSED_STREAM, and with INTERNAL_ERROR.</summary>
    private static readonly Dictionary<string, byte[]> LastWords = new()
    {
        ["stops before it has taken the call"] = [0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0],
        ["refuses the stream"] = [0, 0, 4, 3, 0, 0, 0, 0, 1, 0, 0, 0, 7],
        ["resets the stream"] = [0, 0, 4, 3, 0, 0, 0, 0, 1, 0, 0, 0, 2],
        ["hangs up"] = [],
    };

    public static TheoryData<string, bool> Ends()
    {
        var ends = new TheoryData<string, bool>();
        foreach (string how in LastWords.Keys)
        {
            ends.Add(how, false);
            ends.Add(how, true);
        }

        return ends;
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task Write_ThatWaitsForRoomWhenTheServerGoes_IsAFailedCall(string how, bool isDuplex)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var channel = GrpcChannel.ForAddress(
            $"http://{listener.LocalEndpoint}",
            new GrpcChannelOptions { HttpHandler = new SocketsHttpHandler { UseProxy = false } }
        );
        var relay = new Relay.RelayClient(new GuardedInvoker(channel));
        using var link = isDuplex ? relay.Link() : null;
        using var send = isDuplex ? null : relay.Send();
        var writing = (link?.RequestStream ?? send!.RequestStream).WriteAsync(
            new Envelope { Content = ByteString.CopyFrom(new byte[4 * Window]) }
        );

        using var late = new CancellationTokenSource(Patience);
        using var client = await listener.AcceptTcpClientAsync(late.Token);
        var server = client.GetStream();
        await server.WriteAsync(Settings, late.Token);
        await server.ReadExactlyAsync(new byte[Window], late.Token);
        await server.WriteAsync(LastWords[how], late.Token);
        client.Client.Shutdown(SocketShutdown.Send);

        await Assert.ThrowsAsync<RpcException>(() => writing.WaitAsync(Patience));
    }
}
