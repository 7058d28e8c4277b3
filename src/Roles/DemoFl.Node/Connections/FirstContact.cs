using System.Security.Authentication;
using Grpc.Core;

namespace DemoFl.Node.Connections;

/// <summary>A failure to connect that no wait for the server explains.</summary>
/// <param name="Text">The cause and the fix.</param>
/// <param name="IsAtThisEnd">Whether only a change of the node's own settings or files can fix it.</param>
internal sealed record ContactFault(string Text, bool IsAtThisEnd)
{
    /// <summary>Whether a node gives up. One that keeps trying outlasts every fault that an operator elsewhere can fix.</summary>
    public bool Ends(bool keepsTrying) => IsAtThisEnd || !keepsTrying;
}

/// <summary>Decides, from the kind of a failure to connect, whether trying again can help.</summary>
internal static class FirstContact
{
    /// <summary>The fault behind a failed call; null if the server or its gateway is merely down.</summary>
    /// <param name="server">
    /// A server contacted for the first time. A previously trusted one may be rotating its certificate, or be intercepted.
    /// </param>
    /// <param name="failure">The failed call's error.</param>
    /// <param name="again">Whether the call before this one ended with <see cref="ServerConnection.RefusalOf"/>, too.</param>
    public static ContactFault? FaultOf(ServerConnection server, RpcException failure, bool again)
    {
        if (server.ProxyFailureOf(failure) is { } proxy)
        {
            // A gateway in maintenance may answer anything, also 404, a page with status 200, or HTTP/1.1.
            return proxy.IsFinal ? new($"{proxy.Reason}. {proxy.Advice}", IsAtThisEnd: proxy.NeedsCredentials) : null;
        }

        // An exception of the certificate's check arrives inside another one.
        if (CallFailure.Causes(failure).OfType<AuthenticationException>().LastOrDefault() is { } tls and not CertificateChangedException)
        {
            bool isUntrusted = server is { CertificateComplaint: not null, IsOutOfTime: false };
            return new(TextOf(server, tls), IsAtThisEnd: isUntrusted);
        }

        // A server that rejects a client certificate closes the connection silently, and so does a gateway that fails.
        return again && server.RefusalOf(failure) is { } refusal ? new(refusal, IsAtThisEnd: !server.ShowsCertificate) : null;
    }

    /// <summary>Explains a failed TLS handshake. It concerns a CA only if the other end has shown a certificate.</summary>
    public static string TextOf(ServerConnection server, AuthenticationException failure) =>
        server.CertificateComplaint is { } complaint
            ? $"No trusted TLS connection to {server.Address}: {complaint}"
            : $"The TLS handshake with {server.Address} failed ({failure.Message.TrimEnd('.')}). "
                + "A gateway may be answering with an error page. If the server has no certificate, use http://.";
}
