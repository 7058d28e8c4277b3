using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Node.Connections;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Health.V1;

namespace DemoFl.Hosting;

/// <summary>The first word with a server, and what it means to a person when there is none.</summary>
internal static class ServerContact
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Whether the server serves; asks for no identity.</summary>
    /// <param name="connection">A connection to it.</param>
    /// <param name="server">Its address, for messages.</param>
    /// <param name="service">Of what, or an empty string for the process.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="CliException">There is no such server, or none to talk to.</exception>
    public static async Task<bool> IsServingAsync(ServerConnection connection, Uri server, string service, CancellationToken cancellation)
    {
        try
        {
            var answer = await new Health.HealthClient(new GuardedInvoker(connection.Control)).CheckAsync(
                new HealthCheckRequest { Service = service }, new CallOptions(deadline: DateTime.UtcNow + Patience, cancellationToken: cancellation));
            return answer.Status == HealthCheckResponse.Types.ServingStatus.Serving;
        }
        catch (RpcException e) when (!cancellation.IsCancellationRequested)
        {
            throw Explained(e, server, connection);
        }
    }

    /// <summary>
    /// Ends a node at once where no patience would help: no TLS, or none to be trusted. A server that is not there yet may still come, and of several one is enough.
    /// <see cref="FirstContact"/> says which faults a node outlasts if it keeps trying.
    /// </summary>
    /// <exception cref="CliException">The two ends will never agree on a connection.</exception>
    public static async Task RequireCommonGroundAsync(
        IReadOnlyList<ServerConnection> servers, bool keepsTrying, CancellationToken cancellation)
    {
        using var known = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var refusals = servers.Select(s => LastingRefusalAsync(s, keepsTrying, known.Token)).ToArray();
        try
        {
            await foreach (var refusal in Task.WhenEach(refusals))
            {
                if (await refusal is null)
                {
                    return;
                }
            }
        }
        finally
        {
            await known.CancelAsync();
            await ((Task)Task.WhenAll(refusals)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        throw (await refusals[0])!;
    }

    /// <param name="failure">What the call ended with.</param>
    /// <param name="server">The server it was for.</param>
    /// <param name="connection">What the two ends showed each other.</param>
    public static CliException Explained(RpcException failure, Uri server, ServerConnection connection)
    {
        if (connection.ProxyFailureOf(failure) is { } way)
        {
            return new CliException($"{way.Reason}. {way.Advice}", way.IsFinal ? ExitCode.Refused : ExitCode.Unreachable, failure);
        }

        var causes = CallFailure.Causes(failure).ToArray();
        if (causes.OfType<AuthenticationException>().FirstOrDefault() is { } tls)
        {
            // A certificate out of its time is not mended at this end.
            int code = connection.IsOutOfTime ? ExitCode.NotNow : ExitCode.Refused;
            return new CliException(FirstContact.TextOf(connection, tls), code, failure);
        }

        if (connection.RefusalOf(failure) is { } refusal)
        {
            return new CliException(refusal, ExitCode.Refused, failure);
        }

        if (MayBeTls(server, failure))
        {
            return new CliException($"{server} does not speak plain HTTP/2. If it has a TLS certificate, use https://.", ExitCode.Refused, failure);
        }

        return failure is { StatusCode: StatusCode.Unavailable, Status.DebugException: null }
            ? new CliException($"{server} is reachable but cannot answer: {TextTable.Printable(failure.Status.Detail)}", ExitCode.Unreachable, failure)
            : new CliException($"{server} does not answer: {CallFailure.Reason(failure)}. Is it running, and is the address right?", ExitCode.Unreachable, failure);
    }

    /// <summary>A server that was stopping at the first attempt refuses connections at the second, or is back.</summary>
    private static async Task<CliException?> LastingRefusalAsync(
        ServerConnection server, bool keepsTrying, CancellationToken cancellation) =>
        await RefusalAsync(server, keepsTrying, cancellation) is null ? null : await RefusalAsync(server, keepsTrying, cancellation);

    private static async Task<CliException?> RefusalAsync(ServerConnection server, bool keepsTrying, CancellationToken cancellation)
    {
        try
        {
            await IsServingAsync(server, server.Address, "", cancellation);
            return null;
        }
        catch (CliException e) when (e.InnerException is RpcException failure)
        {
            var fault = FirstContact.FaultOf(server, failure, again: true);
            if (fault is null && server.ProxyFailureOf(failure) is null && MayBeTls(server.Address, failure))
            {
                // Behind a forward proxy the guess cannot be tried.
                bool isDirect = server.Proxy.AddressFor(server.Address) is null;
                bool isTls = isDirect && await ShowsCertificateAsync(server.Address, cancellation);
                fault = isDirect && !isTls ? null : new ContactFault(e.Message, IsAtThisEnd: isTls);
            }

            return fault?.Ends(keepsTrying) == true ? e : null;
        }
    }

    /// <summary>A TLS server takes the connection, and answers nothing that HTTP/2 knows.</summary>
    private static bool MayBeTls(Uri server, RpcException failure) =>
        server.Scheme == "http" && CallFailure.Causes(failure).OfType<HttpRequestException>()
            .Any(e => e.HttpRequestError is not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError));

    /// <summary>Tells a TLS server from a gateway that closes every connection, or shows an error page, until its server is up.</summary>
    private static async Task<bool> ShowsCertificateAsync(Uri server, CancellationToken cancellation)
    {
        bool isShown = false;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(Patience);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(server.IdnHost, server.Port, deadline.Token);
            await using var tls = new SslStream(client.GetStream());
            var options = new SslClientAuthenticationOptions
            {
                TargetHost = server.IdnHost,
                CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
                RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                {
                    isShown = certificate is not null;
                    return false;
                },
            };
            await tls.AuthenticateAsClientAsync(options, deadline.Token);
        }
        catch (Exception e) when (e is AuthenticationException or IOException or SocketException or OperationCanceledException)
        {
            // Every handshake fails, because no certificate is accepted.
        }

        return isShown;
    }
}
