using System.Collections.Concurrent;
using System.Net;
using DemoFl.Relay.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace DemoFl.Tests;

/// <summary>What a Collector is to a program that exports: it takes OTLP over gRPC and over HTTP, each on a port of its own, and keeps what it got.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private const int GrpcPrefixBytes = 5;

    private readonly ConcurrentQueue<(string Path, byte[] Message)> _received = new();
    private readonly WebApplication _web;

    private OtlpReceiver()
    {
        var builder = BareHost.CreateBuilder();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http1);
        });
        _web = builder.Build();
        _web.Run(TakeAsync);
    }

    /// <summary>Every message as it came, metrics and spans alike.</summary>
    public IEnumerable<byte[]> Received => _received.Select(r => r.Message);

    /// <summary>The path and the header <c>x-signal</c> of each request.</summary>
    public ConcurrentQueue<(string Path, string Signal)> Requests { get; } = new();

    public IEnumerable<OtlpSpan> Spans => _received.Where(r => r.Path.Contains("trace", StringComparison.Ordinal)).SelectMany(r => OtlpSpan.ReadAll(r.Message));

    public static async Task<OtlpReceiver> StartAsync()
    {
        var receiver = new OtlpReceiver();
        await receiver._web.StartAsync();
        return receiver;
    }

    /// <summary>What a process is told to export here, soon and by this protocol.</summary>
    /// <param name="protocol">grpc or http/protobuf.</param>
    public Dictionary<string, string> Environment(string protocol) => new()
    {
        ["OTEL_EXPORTER_OTLP_ENDPOINT"] = _web.Urls.ElementAt(protocol == "grpc" ? 0 : 1), ["OTEL_EXPORTER_OTLP_PROTOCOL"] = protocol,
        ["OTEL_BSP_SCHEDULE_DELAY"] = "100", ["OTEL_METRIC_EXPORT_INTERVAL"] = "100",
    };

    public ValueTask DisposeAsync() => _web.DisposeAsync();

    private async Task TakeAsync(HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        bool isGrpc = http.Request.ContentType == "application/grpc";
        _received.Enqueue((http.Request.Path, isGrpc ? body.ToArray()[GrpcPrefixBytes..] : body.ToArray()));
        Requests.Enqueue((http.Request.Path, http.Request.Headers["x-signal"].ToString()));
        http.Response.ContentType = http.Request.ContentType;
        if (isGrpc)
        {
            // An empty message, which is a complete answer to either.
            await http.Response.Body.WriteAsync(new byte[GrpcPrefixBytes]);
            http.Response.AppendTrailer("grpc-status", "0");
        }
    }
}
