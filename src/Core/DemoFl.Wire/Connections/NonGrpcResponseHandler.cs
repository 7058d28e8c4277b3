using System.Net;
using Grpc.Core;

namespace DemoFl.Wire.Connections;

/// <summary>
/// Detects non-gRPC responses from a proxy or web server. Puts the diagnosis and fix in the call's status, so that every report of the
/// failure includes them.
/// </summary>
internal sealed class NonGrpcResponseHandler(Uri server, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        string type = response.Content.Headers.ContentType?.MediaType ?? "no content";
        if (response.StatusCode == HttpStatusCode.OK && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase))
        {
            return response;
        }

        var failure = ProxyFailure.OfAnswer((int)response.StatusCode, type, server);
        response.Dispose();
        throw new RpcException(
            new Status(
                failure.IsFinal ? StatusCode.Unknown : StatusCode.Unavailable,
                $"{failure.Reason}. {failure.Advice}",
                new NonGrpcResponseException(failure)
            )
        );
    }
}
