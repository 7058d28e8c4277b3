using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Cli.Tests.Data;

/// <summary>An HTTP server on a free loopback port with the given files; every other path is not found.</summary>
internal sealed class FileServer : IAsyncDisposable
{
    private WebApplication _app = null!;
    private readonly List<string> _requests = [];

    public string Address => _app.Urls.Single();

    /// <summary>The paths asked for, in order.</summary>
    public IReadOnlyList<string> Requests => _requests;

    public static async Task<FileServer> StartAsync(IReadOnlyDictionary<string, byte[]> files)
    {
        var server = new FileServer();
        server._app = await LocalWeb.StartAsync(
            web => web.Run(async context =>
            {
                var path = context.Request.Path.Value!;
                server._requests.Add(path);
                if (files.TryGetValue(path, out var content)) await context.Response.Body.WriteAsync(content);
                else context.Response.StatusCode = StatusCodes.Status404NotFound;
            }),
            listen: listen => listen.Protocols = HttpProtocols.Http1);
        return server;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
