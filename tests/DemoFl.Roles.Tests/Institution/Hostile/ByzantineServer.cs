using System.Buffers.Binary;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Institution.Tests.Hostile;

/// <summary>A fake server or trainer that answers every call with one chosen message and status OK.</summary>
internal sealed class ByzantineServer : IAsyncDisposable
{
    private WebApplication _web = null!;

    public Uri Address => new(_web.Urls.Single());

    public byte[] Answer { get; set; } = [];

    public static async Task<ByzantineServer> StartAsync()
    {
        var server = new ByzantineServer();
        server._web = await LocalWeb.StartAsync(web => web.Run(server.AnswerAsync));
        return server;
    }

    public ValueTask DisposeAsync() => _web.DisposeAsync();

    private async Task AnswerAsync(HttpContext http)
    {
        byte[] prefix = new byte[5];
        BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), Answer.Length);
        http.Response.ContentType = "application/grpc";
        await http.Response.Body.WriteAsync(prefix);
        await http.Response.Body.WriteAsync(Answer);
        http.Response.AppendTrailer("grpc-status", "0");
    }
}
