using System.Net;
using System.Net.Sockets;
using DemoFl.Node.Connections;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class ClosingProxyTests
{
    [Fact]
    public async Task FirstContact_ProxyWhoseServerIsNotUp_IsNotTakenForATlsServer()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        using var stop = new CancellationTokenSource();
        var closing = CloseAllAsync(proxy, stop.Token);
        using var connection = new ServerConnection(new Uri($"http://{proxy.LocalEndpoint}"), tlsAuthority: null);

        var refusal = await Record.ExceptionAsync(() => ServerContact.RequireCommonGroundAsync([connection], keepsTrying: false, default));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => closing);
        Assert.Null(refusal);
    }

    private static async Task CloseAllAsync(TcpListener proxy, CancellationToken stop)
    {
        while (true)
        {
            using var client = await proxy.AcceptSocketAsync(stop);
            await client.ReceiveAsync(new byte[4096], stop);
        }
    }
}
