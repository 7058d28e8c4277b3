using DemoFl.Coordinator.Reports;
using DemoFl.Relay.Pages;
using DemoFl.Relay.Peers;
using DemoFl.Relay.Telemetry;
using DemoFl.V1;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// The HTTP/1.1 pages, on a port of their own: is the process alive, can nodes come, and what is the federation doing, as text, as JSON and as the console.
/// Read-only but for <see cref="Operations"/>: a request with a body is refused and its connection closed, so that nothing in it can pass for a request.
/// </summary>
internal sealed class HttpPages(
    CurrentRun current, HostLimits limits, LiveUpdates updates, Operations operations, MetricsText metrics, Readiness readiness,
    ResultPages results, PageAccess access)
{
    private readonly MinDataRate _pace = new(limits.MinBytesPerSecond, limits.RateGrace);

    public async Task RunAsync(HttpContext http)
    {
        var connection = http.Features.GetRequiredFeature<PeerConnection>();
        connection.CallBegan();
        try
        {
            await AnswerAsync(http, connection);
        }
        finally
        {
            connection.CallEnded(abandoned: http.RequestAborted.IsCancellationRequested);
        }
    }

    private async Task AnswerAsync(HttpContext http, PeerConnection connection)
    {
        if (http.Features.Get<IHttpMinResponseDataRateFeature>() is { } rate)
        {
            rate.MinDataRate = _pace;
        }

        if (http.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody)
        {
            connection.Report(Audit.AuditKind.MessageRefused, "a request with a body");
            http.Response.Headers.Connection = "close";
            await WriteAsync(http, StatusCodes.Status413PayloadTooLarge, "text/plain", "These pages take no request with a body.\n");
        }
        else if (operations.Takes(http.Request))
        {
            var (status, line) = await operations.RunAsync(http, connection);
            await WriteAsync(http, status, "text/plain", line + "\n");
        }
        else if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method))
        {
            http.Response.Headers.Allow = "GET, HEAD";
            await WriteAsync(http, StatusCodes.Status405MethodNotAllowed, "text/plain", "These pages can only be read.\n");
        }
        else
        {
            await ShowAsync(http, connection, http.Request.Path.Value!);
        }
    }

    private Task ShowAsync(HttpContext http, PeerConnection connection, string path)
    {
        var caller = access.CallerOf(http);
        switch (path)
        {
            case "/":
                http.Response.Headers.Vary = "Accept";
                return http.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase)
                    ? ConsoleFiles.WriteAsync(http, ConsoleFiles.Page)
                    : WriteAsync(http, StatusCodes.Status200OK, "text/plain",
                        Describe(current.StatusFor(caller), current.NodesFor(caller)));
            case "/healthz":
                return WriteAsync(http, StatusCodes.Status200OK, "text/plain", "ok\n");
            case "/status.json":
                string status = JsonFormatter.Default.Format(current.StatusFor(caller));
                return WriteAsync(http, StatusCodes.Status200OK, "application/json", status);
            case "/readyz":
                return readiness.IsReady
                    ? WriteAsync(http, StatusCodes.Status200OK, "text/plain", "ready\n")
                    : WriteAsync(http, StatusCodes.Status503ServiceUnavailable, "text/plain", "not ready\n");
            case "/metrics":
                return WriteAsync(http, StatusCodes.Status200OK, MetricsText.ContentType, metrics.Read());
            case "/console.json":
                return WriteAsync(http, StatusCodes.Status200OK, "application/json", updates.Everything(http));
            case "/console/events":
                return updates.RunAsync(http, connection.Address);
            case var _ when ResultPages.Has(path):
                return results.RunAsync(http, path);
            default:
                return ConsoleFiles.Has(path)
                    ? ConsoleFiles.WriteAsync(http, path)
                    : WriteAsync(http, StatusCodes.Status404NotFound, "text/plain", "There is /, /healthz, /readyz, /metrics, /status.json and /console.json.\n");
        }
    }

    public static Task WriteAsync(HttpContext http, int status, string type, string text) => WriteAsync(http, status, type, System.Text.Encoding.UTF8.GetBytes(text));

    private static Task WriteAsync(HttpContext http, int status, string type, byte[] content)
    {
        (http.Response.StatusCode, http.Response.ContentType, http.Response.ContentLength) = (status, $"{type}; charset=utf-8", content.Length);
        return HttpMethods.IsHead(http.Request.Method) ? Task.CompletedTask : http.Response.Body.WriteAsync(content).AsTask();
    }

    private static string CountOf(FederationStatus status, IEnumerable<OnlineNode> nodes) =>
        status.Phase is Cluster.ClusterWatch.Idle or Cluster.ClusterWatch.Busy
            ? $"{nodes.Count(node => !node.Left)} online"
            : $"{status.NodesPresent} present, {status.NodesKeyed} with keys";

    private static string Describe(FederationStatus status, IEnumerable<OnlineNode> nodes) => $"""
        phase     {status.Phase}
        round     {StatusFigures.Progress(status)}
        term      {status.Term}
        leaders   {string.Join(", ", status.Leaders)}
        nodes     {CountOf(status, nodes)}
        accuracy  {StatusFigures.Accuracy(status)}
        {string.Concat(status.Servers.Select(s => $"server    {s.Name}: {s.Words}\n"))}{(status.Advice.Length > 0 ? $"advice    {status.Advice}\n" : "")}
        """;
}
