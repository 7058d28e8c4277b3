using DemoFl.Market;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace;

/// <summary>Maps exceptions to JSON error responses without exposing internal details.</summary>
internal static class WebFailures
{
    public static void Answer(WebApplication web, ILogger log) =>
        web.Use(
            async (http, next) =>
            {
                try
                {
                    await next(http);
                }
                catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
                {
                    // Nobody waits for an answer. A stopping server aborts its long polls, and may free its buffers before they end.
                }
                catch (Exception e) when (!http.Response.HasStarted)
                {
                    var (status, reason) = e switch
                    {
                        UnauthorizedAccessException => (StatusCodes.Status401Unauthorized, e.Message),
                        KeyNotFoundException => (StatusCodes.Status404NotFound, "Not found."),
                        BadHttpRequestException bad => (bad.StatusCode, "Malformed request. See /openapi.json for the expected format."),
                        InvalidDataException or ContractRefusalException or FormatException or ArgumentException => (
                            StatusCodes.Status400BadRequest,
                            e.Message
                        ),
                        MarketAwayException or HttpRequestException => (StatusCodes.Status503ServiceUnavailable, e.Message),
                        OperationCanceledException => (StatusCodes.Status503ServiceUnavailable, "The server is stopping."),
                        _ => (StatusCodes.Status500InternalServerError, "Internal error. See the log."),
                    };
                    if (status == StatusCodes.Status500InternalServerError)
                    {
                        log.CallFailed(e);
                    }

                    http.Response.StatusCode = status;
                    await http.Response.WriteAsJsonAsync(
                        new Complaint(reason),
                        MarketplaceJson.Default.Complaint,
                        "application/json",
                        CancellationToken.None
                    );
                }
            }
        );
}
