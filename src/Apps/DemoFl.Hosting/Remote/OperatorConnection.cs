using System.Diagnostics;
using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.Relay.Services;
using DemoFl.Relay.Tls;
using DemoFl.V1;
using DemoFl.Wire;
using DemoFl.Wire.Connections;
using Grpc.Core;
using Grpc.Health.V1;

namespace DemoFl.Hosting;

/// <summary>Makes an operator's calls to a server, or to the coordinator of a cluster. Every call connects anew.</summary>
internal sealed class OperatorConnection(Uri[] servers)
{
    /// <summary>Within that several servers elect one of them.</summary>
    private static readonly TimeSpan ElectionPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(200);

    /// <summary>For one answer.</summary>
    private static readonly TimeSpan StatusPatience = TimeSpan.FromSeconds(5);

    private bool _hasAwaitedStart;

    /// <summary>The file of the CA that certifies the servers; null for the system's trust store.</summary>
    public string? Authority { get; init; }
    public CertificateFiles? Certificate { get; init; }
    public required ServerProxy Proxy { get; init; }

    /// <summary>Reads the token that the operator has named; null if there is none.</summary>
    public Func<string>? Token { get; init; }

    /// <summary>The token's default for a server on this machine, or null.</summary>
    public string? LocalTokenFile { get; init; }

    /// <summary>How long the first call waits for a server that is starting.</summary>
    public TimeSpan StartPatience { get; init; }

    /// <summary>The file that <see cref="Token"/> reads, which a starting server may not have written yet; or null.</summary>
    public string? AwaitedTokenFile { get; init; }

    public JobClient Jobs(TextWriter notices, CancellationToken cancellation) =>
        new(
            call =>
                AskServiceAsync(
                    async (server, options) =>
                    {
                        await call(new V1.Jobs.JobsClient(server), options);
                        return true;
                    },
                    cancellation
                ),
            servers.Length > 1,
            notices,
            cancellation
        );

    /// <summary>Whether a status is from the server that coordinates: who is there and who leads, only that one knows.</summary>
    public static bool IsCoordinators(FederationStatus status) =>
        status.Servers.Count == 0 || status.Servers.Any(s => s is { Self: true, Coordinates: true });

    /// <summary>Calls any service of the server that coordinates.</summary>
    /// <exception cref="CliException">It does not answer, or refuses; the message says why.</exception>
    public async Task<T> AskServiceAsync<T>(Func<CallInvoker, CallOptions, Task<T>> call, CancellationToken cancellation)
    {
        await AwaitStartAsync(cancellation);
        var server = await CoordinatorAsync(cancellation);
        return await CallAsync(server, CheckAndCallAsync, cancellation);

        // A server of another version must not get the call, because it might carry it out.
        async Task<T> CheckAndCallAsync(CallInvoker invoker, CallOptions options)
        {
            var deadline = DateTime.UtcNow + TimedStreams.Patience;
            using var check = new Health.HealthClient(invoker).CheckAsync(new HealthCheckRequest(), options.WithDeadline(deadline));
            await FromSameVersionAsync(check, server);
            return await call(invoker, options);
        }
    }

    /// <summary>Asks all servers at once how they stand: the answer of the one that coordinates, or else the first that came.</summary>
    /// <exception cref="CliException">None answers; the message is about the first that was named.</exception>
    public async Task<(Uri Server, FederationStatus Status)> StatusAsync(CancellationToken cancellation)
    {
        await AwaitStartAsync(cancellation);
        var answer = await StatusAsync(servers, cancellation);
        return Token is not null && NewCoordinator(servers, answer.Status) is { } added
            ? await StatusAsync([.. servers, added], cancellation)
            : answer;
    }

    /// <summary>
    /// A coordinator that joined the cluster after this list of its servers was written. Following it exposes nothing: the server that
    /// names it has seen the token already, and the same CA must certify it. The caller must not follow with the implicit local token.
    /// </summary>
    public static Uri? NewCoordinator(Uri[] servers, FederationStatus status)
    {
        if (servers.Length <= 1 || IsCoordinators(status))
        {
            return null;
        }

        if (!Uri.TryCreate(status.CoordinatorUrl, UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
        {
            return null;
        }

        return servers.Contains(url) ? null : url;
    }

    private async Task<(Uri Server, FederationStatus Status)> StatusAsync(Uri[] asked, CancellationToken cancellation)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var calls = Array.ConvertAll(asked, server => AskForStatusAsync(server, enough.Token));
        (Uri Server, FederationStatus Status)? first = null;
        await foreach (var ended in Task.WhenEach(calls))
        {
            if (!ended.IsCompletedSuccessfully)
            {
                continue;
            }

            first ??= await ended;
            if (IsCoordinators((await ended).Status))
            {
                first = await ended;
                break;
            }
        }

        await enough.CancelAsync();
        await ((Task)Task.WhenAll(calls)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return first ?? await calls[0];
    }

    private async Task<(Uri Server, FederationStatus Status)> AskForStatusAsync(Uri server, CancellationToken cancellation)
    {
        var status = await CallAsync(server, GetStatusAsync, cancellation, answered: AddLocalWarnings);
        return (server, status);

        async Task<FederationStatus> GetStatusAsync(CallInvoker invoker, CallOptions options)
        {
            var client = new V1.Coordinator.CoordinatorClient(invoker);
            using var call = client.GetStatusAsync(new StatusRequest(), options.WithDeadline(DateTime.UtcNow + StatusPatience));
            return await FromSameVersionAsync(call, server);
        }
    }

    /// <exception cref="CliException">The server speaks another version of the protocol.</exception>
    private static async Task<T> FromSameVersionAsync<T>(AsyncUnaryCall<T> call, Uri server)
    {
        var answer = await call.ResponseAsync;
        return VersionHeader.Mismatch(await call.ResponseHeadersAsync, $"the server {server}", "the client") is { } mismatch
            ? throw new CliException(mismatch, ExitCode.Refused)
            : answer;
    }

    /// <summary>Repeats only calls that read, so no job is submitted twice. The call that follows reports any failure.</summary>
    private async Task AwaitStartAsync(CancellationToken cancellation)
    {
        if (_hasAwaitedStart)
        {
            return;
        }

        _hasAwaitedStart = true;
        var waited = Stopwatch.StartNew();
        while (waited.Elapsed < StartPatience && await IsStartingAsync(cancellation))
        {
            await Task.Delay(LookAgain, cancellation);
        }
    }

    private async Task<bool> IsStartingAsync(CancellationToken cancellation)
    {
        if (AwaitedTokenFile is not null && !File.Exists(AwaitedTokenFile))
        {
            return true;
        }

        try
        {
            var (server, status) = await StatusAsync(cancellation);
            if (!IsCoordinators(status))
            {
                return true;
            }

            // A newly elected coordinator reports its status before it can check named tokens.
            var deadline = DateTime.UtcNow + StatusPatience;
            await CallAsync(
                server,
                (invoker, options) =>
                    new V1.Jobs.JobsClient(invoker).ListAsync(new JobListRequest(), options.WithDeadline(deadline)).ResponseAsync,
                cancellation
            );
            return false;
        }
        catch (CliException e)
        {
            return e.ExitCode == ExitCode.Unreachable;
        }
    }

    private static void AddLocalWarnings(FederationStatus status, ServerConnection connection)
    {
        var now = DateTimeOffset.UtcNow;
        var due = connection.LocalExpiries().Where(expiry => expiry.IsDue(now));
        StatusDiagnostics.Add(status, due.Select(expiry => ServerCodes.CertificateExpires.Of(expiry.Subject, expiry.Warning(now))));
    }

    /// <summary>Finds the coordinator before the call, because trying each server in turn could submit a job twice.</summary>
    private async Task<Uri> CoordinatorAsync(CancellationToken cancellation)
    {
        for (var begun = Stopwatch.StartNew(); servers.Length > 1; )
        {
            var (server, status) = await StatusAsync(cancellation);
            if (IsCoordinators(status) || begun.Elapsed > ElectionPatience)
            {
                // Where none coordinates it says why.
                return server;
            }

            await Task.Delay(LookAgain, cancellation);
        }

        return servers[0];
    }

    private async Task<T> CallAsync<T>(
        Uri server,
        Func<CallInvoker, CallOptions, Task<T>> call,
        CancellationToken cancellation,
        Action<T, ServerConnection>? answered = null
    )
    {
        var authority = Authority is { } file ? PemFiles.LoadCertificates(file) : null;
        var headers = new Metadata { { VersionHeader.Name, VersionHeader.Value } };
        if (TokenFor(server) is { } token)
        {
            headers.Add("authorization", $"Bearer {token}");
        }

        using var own = Certificate?.LoadChain();
        using var connection = new ServerConnection(server, tlsAuthority: null)
        {
            Authorities = authority,
            Own = own,
            Proxy = Proxy,
        };
        try
        {
            var answer = await call(new GuardedInvoker(connection.Control), new CallOptions(headers, cancellationToken: cancellation));
            answered?.Invoke(answer, connection);
            return answer;
        }
        catch (RpcException e) when (cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(e.Message, e, cancellation);
        }
        catch (RpcException e)
        {
            throw e.StatusCode switch
            {
                StatusCode.Unimplemented => new CliException(
                    $"{server} runs one job and takes no others. Start it with --service.",
                    ExitCode.Refused,
                    e
                ),
                StatusCode.Unauthenticated or StatusCode.PermissionDenied => new CliException(e.Status.Detail, ExitCode.Refused, e),
                StatusCode.InvalidArgument or StatusCode.NotFound or StatusCode.ResourceExhausted => new CliException(
                    e.Status.Detail,
                    ExitCode.Usage,
                    e
                ),
                _ => ServerContact.Explained(e, server, connection),
            };
        }
    }

    /// <summary>Another machine's server is shown no token but the one that was named for it.</summary>
    private string? TokenFor(Uri server)
    {
        if (Token is { } named)
        {
            return named();
        }

        if (server.IsLoopback && File.Exists(LocalTokenFile))
        {
            return AdminToken.Read(LocalTokenFile);
        }

        return null;
    }
}
