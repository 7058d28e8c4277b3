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
    /// </summary>
    /// <exception cref="CliException">The two ends will never agree on a connection.</exception>
    public static async Task RequireCommonGroundAsync(IReadOnlyList<ServerConnection> servers, CancellationToken cancellation)
    {
        using var known = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var refusals = servers.Select(s => LastingRefusalAsync(s, known.Token)).ToArray();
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
            string complaint = connection.CertificateComplaint ?? tls.Message;
            int code = connection.IsOutOfTime ? ExitCode.NotNow : ExitCode.Refused;
            return connection.CertificateComplaint is not null
                ? new CliException($"No trusted TLS connection to {server}: {complaint}", code, failure)
                : new CliException(
                    $"No trusted TLS connection to {server}: {complaint} Pass its certificate authority (CA) with --tls-ca, and use a host name from the certificate.",
                    code, failure);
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
    private static async Task<CliException?> LastingRefusalAsync(ServerConnection server, CancellationToken cancellation) =>
        await RefusalAsync(server, server.Address, cancellation) is null ? null : await RefusalAsync(server, server.Address, cancellation);

    private static async Task<CliException?> RefusalAsync(ServerConnection connection, Uri server, CancellationToken cancellation)
    {
        try
        {
            await IsServingAsync(connection, server, "", cancellation);
            return null;
        }
        catch (CliException e)
        {
            bool isGuess = e.InnerException is RpcException failure
                && connection.ProxyFailureOf(failure) is null && MayBeTls(server, failure);
            if (isGuess && connection.Proxy.AddressFor(server) is null && await HangsUpOnTlsAsync(server, cancellation))
            {
                return null;
            }

            return e.ExitCode is ExitCode.Refused or ExitCode.NotNow ? e : null;
        }
    }

    /// <summary>A TLS server takes the connection, and answers nothing that HTTP/2 knows.</summary>
    private static bool MayBeTls(Uri server, RpcException failure) =>
        server.Scheme == "http" && CallFailure.Causes(failure).OfType<HttpRequestException>()
            .Any(e => e.HttpRequestError is not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError));

    /// <summary>Tells a TLS server from a TCP proxy, which closes every connection until its server is up.</summary>
    private static async Task<bool> HangsUpOnTlsAsync(Uri server, CancellationToken cancellation)
    {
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
            };
            await tls.AuthenticateAsClientAsync(options, deadline.Token);
            return false;
        }
        catch (AuthenticationException)
        {
            return false;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            return true;
        }
    }
}
