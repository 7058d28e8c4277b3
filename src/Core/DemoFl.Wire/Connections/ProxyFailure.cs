using System.Net.Sockets;
using System.Security.Authentication;
using DemoFl.Node.Connections;
using Grpc.Core;

namespace DemoFl.Wire.Connections;

/// <summary>Diagnosis of a call that failed at a forward or reverse proxy.</summary>
/// <param name="Reason">Names the proxy and the failure, without a full stop.</param>
/// <param name="Advice">The fix, in a sentence or two.</param>
/// <param name="IsFinal">Whether retrying is futile.</param>
internal sealed record ProxyFailure(string Reason, string Advice, bool IsFinal)
{
    /// <summary>Whether the proxy wants other credentials than this process was started with.</summary>
    internal bool NeedsCredentials { get; init; }

    /// <summary>Diagnoses a non-gRPC HTTP response.</summary>
    internal static ProxyFailure OfAnswer(int status, string type, Uri server) =>
        status switch
        {
            413 => new(
                $"A reverse proxy for {server} limits the request size (HTTP 413)",
                "Lift its limit: in nginx, client_max_body_size 0.",
                IsFinal: true
            ),
            502 or 503 => new(
                $"A reverse proxy for {server} cannot reach it (HTTP {status})",
                "Is the server running? The proxy must speak HTTP/2 with it, in nginx by grpc_pass, not proxy_pass; or have it pass TLS through.",
                IsFinal: false
            ),
            504 => new(
                $"A reverse proxy for {server} timed out waiting for it (HTTP 504)",
                "Raise its time-outs: in nginx, grpc_read_timeout and grpc_send_timeout.",
                IsFinal: false
            ),
            _ => new(
                $"Something other than DemoFl answers at {server} (HTTP {status}, {type})",
                "If it is a proxy, have it pass TLS through, or speak gRPC with the server: in nginx by grpc_pass.",
                IsFinal: status is not (408 or 429) and < 500
            ),
        };

    /// <summary>Diagnoses a TLS endpoint without HTTP/2; null if the call failed for another reason.</summary>
    internal static ProxyFailure? OfProtocol(RpcException failure, Uri server)
    {
        // A certificate rejected locally has no inner exception; a handshake rejected by the peer has one.
        var refused = CallFailure
            .Causes(failure)
            .FirstOrDefault(e =>
                e
                    is HttpRequestException { HttpRequestError: HttpRequestError.VersionNegotiationError }
                        or AuthenticationException { InnerException: not (null or CertificateChangedException) }
            );
        return refused is null
            ? null
            : new(
                $"The endpoint at {server} does not support HTTP/2 over TLS ({CallFailure.Causes(refused).Last().Message.TrimEnd('.')})",
                "If it is a proxy, have it pass TLS through. If the server has no certificate, use http://.",
                IsFinal: true
            );
    }

    /// <summary>Diagnoses a forward proxy failure; null if the proxy is not the cause.</summary>
    internal static ProxyFailure? OfForwardProxy(RpcException failure, string proxy, Uri server)
    {
        string target = $"{server.IdnHost}:{server.Port}";
        var causes = CallFailure.Causes(failure).OfType<HttpRequestException>().ToArray();
        if (Array.Find(causes, e => e.HttpRequestError == HttpRequestError.ProxyTunnelError) is { } refusal)
        {
            return (int?)refusal.StatusCode switch
            {
                407 => new(
                    $"The proxy {proxy} asks for a user name and password, or rejects the ones given",
                    "Write them into HTTPS_PROXY or --proxy, as in http://NAME:PASSWORD@HOST:PORT.",
                    IsFinal: true
                )
                {
                    NeedsCredentials = true,
                },
                >= 400 and < 500 => new(
                    $"The proxy {proxy} does not let this machine connect to {target} (HTTP {(int)refusal.StatusCode!})",
                    "Have its operator allow CONNECT to it; many allow port 443 alone. Without a proxy: --proxy none, or NO_PROXY.",
                    IsFinal: true
                ),
                { } status => new(
                    $"The proxy {proxy} does not reach {target} (HTTP {status})",
                    "Is the server running, and does the proxy know its name?",
                    IsFinal: false
                ),
                null => new(
                    $"The proxy {proxy} does not connect to {target} ({CallFailure.Causes(refusal).Last().Message.TrimEnd('.')})",
                    "Is the server running, and does the proxy want a name and password?",
                    IsFinal: false
                ),
            };
        }

        // The client's only socket leads to the proxy, so a connection error is the proxy's.
        return Array.Exists(causes, e => e.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)
            ? new(
                $"The proxy {proxy} does not answer: {CallFailure.Causes(failure).OfType<SocketException>().FirstOrDefault()?.Message ?? CallFailure.Reason(failure)}",
                "Correct HTTPS_PROXY or --proxy. Without a proxy: --proxy none, or NO_PROXY.",
                IsFinal: false
            )
            : null;
    }
}
