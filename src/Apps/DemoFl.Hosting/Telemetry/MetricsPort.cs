using System.Net;
using System.Text;
using DemoFl.Hosting.Runs;
using DemoFl.Node.Standby;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Telemetry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace DemoFl.Hosting.Telemetry;

/// <summary>A port of a node's own, on which it shows its metrics to Prometheus, says to probes whether it is well, and nothing else.</summary>
internal sealed class MetricsPort : IAsyncDisposable
{
    private const string Page = "/metrics";

    private const int MaxConnections = 16;

    private readonly MetricsText _metrics = new();
    private readonly WebApplication _web;
    private readonly Func<string?>? _objection;

    private MetricsPort(IPEndPoint place, Func<string?>? objection)
    {
        _objection = objection;
        var builder = BareHost.CreateBuilder();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            (kestrel.Limits.MaxConcurrentConnections, kestrel.Limits.MaxRequestBodySize) = (MaxConnections, 0);
            kestrel.Listen(place, listen => listen.Protocols = HttpProtocols.Http1);
        });
        _web = builder.Build();
        _web.Run(AnswerAsync);
    }

    private NodeControls? Controls { get; init; }

    /// <summary>A paused node stays ready: a load balancer would otherwise cut off the page on which its owner resumes it.</summary>
    private string ReadyText => Controls is { IsPaused: true } ? "ready, but paused by its owner\n" : "ready\n";

    private Uri Address => new(new Uri(_web.Urls.Single()), Page);

    /// <summary>Listens, measures from now on, and says where; null where no port is asked for.</summary>
    /// <param name="place">Where to listen.</param>
    /// <param name="events">Where that is said as JSON; null for a plain line.</param>
    /// <param name="objection">What probes are told: why the process is not ready now, in one line, or null where it is. Without it there is nothing for probes.</param>
    /// <param name="controls">The owner's pause, which probes are also told of.</param>
    public static async Task<MetricsPort?> OpenAsync(
        IPEndPoint? place,
        EventLines? events,
        Func<string?>? objection = null,
        NodeControls? controls = null
    )
    {
        if (place is null)
        {
            return null;
        }

        PortCheck.Require("--metrics-port", place);

        var port = new MetricsPort(place, objection) { Controls = controls };
        port._metrics.Begin();
        await port._web.StartAsync();
        if (events is not null)
        {
            events.Write(new NodeLine.Metrics(port.Address.ToString()));
        }
        else
        {
            CommandContext.Current.Output.WriteLine($"Metrics on {port.Address}.");
        }

        return port;
    }

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync();
        _metrics.Dispose();
    }

    private Task AnswerAsync(HttpContext http)
    {
        string path = HttpMethods.IsGet(http.Request.Method) ? http.Request.Path.Value! : "";
        return path switch
        {
            Page => WriteAsync(http, StatusCodes.Status200OK, MetricsText.ContentType, _metrics.Read()),
            "/healthz" when _objection is not null => WriteAsync(http, StatusCodes.Status200OK, "text/plain", "ok\n"),
            "/readyz" when _objection is not null => _objection() is { } objection
                ? WriteAsync(http, StatusCodes.Status503ServiceUnavailable, "text/plain", $"{objection.ReplaceLineEndings(" ")}\n")
                : WriteAsync(http, StatusCodes.Status200OK, "text/plain", ReadyText),
            _ => WriteAsync(
                http,
                StatusCodes.Status404NotFound,
                "text/plain",
                $"There is {(_objection is null ? Page : $"/healthz, /readyz and {Page}")}.\n"
            ),
        };
    }

    private static Task WriteAsync(HttpContext http, int status, string type, string text)
    {
        (http.Response.StatusCode, http.Response.ContentType) = (status, $"{type}; charset=utf-8");
        return http.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(text)).AsTask();
    }
}
