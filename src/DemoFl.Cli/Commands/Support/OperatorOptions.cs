using System.CommandLine;
using System.Diagnostics;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Cli.Commands;

/// <summary>Which server an operator talks to, or which several, and by what right.</summary>
internal sealed class OperatorOptions
{
    /// <summary>Within that several servers elect one of them.</summary>
    private static readonly TimeSpan ElectionPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(200);

    /// <summary>For one answer.</summary>
    private static readonly TimeSpan StatusPatience = TimeSpan.FromSeconds(5);

    private const string OwnToken = "runs/server/admin.token";

    private readonly bool _sharesTls;
    private readonly ProfileOption _profile = new();
    private readonly Option<Uri[]> _servers = SharedOptions.Servers(required: false);
    private readonly Option<ServerProxy> _proxy = SharedOptions.Proxy();
    private readonly Option<FileInfo?> _authority = new(Flags.TlsCa) { Description = "CA certificate (PEM) for verifying the server's TLS certificate." };
    private readonly TlsOptions _tls = new("Client certificate (PEM), for a server that requires mutual TLS.");
    private readonly Option<FileInfo?> _token = new(Flags.TokenFile)
    {
        Description = $"File with your access token or the admin token. Default for a local server: {OwnToken}.",
    };

    /// <param name="own">The options of a command that can also run a server, whose certificate options are shared.</param>
    public OperatorOptions(ServerOptions? own = null)
    {
        if (own is not null)
        {
            (_tls, _sharesTls, _servers.DefaultValueFactory, _profile.Serving) = (own.Tls, true, null, own.ServingOptions);
            _servers.Description = "Submit to this service and wait for the result, instead of starting a server. For a cluster: URL,URL,URL.";
        }
    }

    /// <summary>The options that apply only with <c>--server</c>.</summary>
    public IEnumerable<Option> ClientOptions => [_proxy, _authority, _token];

    /// <summary>The options that a profile may hold.</summary>
    public IEnumerable<Option> Connection => [_servers, .. ClientOptions, .. _tls.Options];

    public bool HasServer(ParseResult parsed) => parsed.GetValue(_servers) is { Length: > 0 };

    public JobClient Connect(ParseResult parsed, CancellationToken cancellation) => new(
        call => AskAsync(parsed, async (jobs, options) =>
        {
            await call(jobs, options);
            return true;
        }, cancellation),
        parsed.GetValue(_servers)!.Length > 1, parsed.InvocationConfiguration.Error, cancellation);

    public void AddTo(Command command)
    {
        command.Add(_profile);
        command.Add(_servers);
        command.Add(_proxy);
        command.Add(_authority);
        command.Add(_token);
        if (!_sharesTls)
        {
            _tls.AddTo(command);
        }
    }

    /// <summary>Asks the server about its jobs, or of several the one that coordinates.</summary>
    /// <exception cref="CliException">It does not answer, or refuses; the message says why.</exception>
    public async Task<T> AskAsync<T>(ParseResult parsed, Func<V1.Jobs.JobsClient, CallOptions, Task<T>> question, CancellationToken cancellation) =>
        await CallAsync(parsed, await CoordinatorAsync(parsed, cancellation), (server, options) => question(new V1.Jobs.JobsClient(server), options), cancellation);

    /// <summary>Whether a status is from the server that coordinates: who is there and who leads, only that one knows.</summary>
    public static bool IsCoordinators(FederationStatus status) => status.Servers.Count == 0 || status.Servers.Any(s => s is { Self: true, Coordinates: true });

    /// <summary>Calls any service of the server that coordinates.</summary>
    /// <exception cref="CliException">It does not answer, or refuses; the message says why.</exception>
    public async Task<T> AskServiceAsync<T>(ParseResult parsed, Func<CallInvoker, CallOptions, Task<T>> call, CancellationToken cancellation) =>
        await CallAsync(parsed, await CoordinatorAsync(parsed, cancellation), call, cancellation);

    /// <summary>Asks all servers at once how they stand: the answer of the one that coordinates, or else the first that came.</summary>
    /// <exception cref="CliException">None answers; the message is about the first that was named.</exception>
    public async Task<(Uri Server, FederationStatus Status)> StatusAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var servers = parsed.GetValue(_servers)!;
        var answer = await StatusAsync(parsed, servers, cancellation);
        return parsed.GetValue(_token) is not null && NewCoordinator(servers, answer.Status) is { } added
            ? await StatusAsync(parsed, [.. servers, added], cancellation)
            : answer;
    }

    /// <summary>
    /// A coordinator that joined the cluster after this list of its servers was written. Following it exposes nothing: the server that
    /// names it has seen the token already, and the same CA must certify it. The caller must not follow with the implicit local token.
    /// </summary>
    public static Uri? NewCoordinator(Uri[] servers, FederationStatus status) =>
        servers.Length > 1 && !IsCoordinators(status) && Uri.TryCreate(status.CoordinatorUrl, UriKind.Absolute, out var url)
            && url.Scheme == Uri.UriSchemeHttps && !servers.Contains(url) ? url : null;

    private async Task<(Uri Server, FederationStatus Status)> StatusAsync(ParseResult parsed, Uri[] servers, CancellationToken cancellation)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var calls = servers.Select(server => CallAsync(
            parsed, server, async (invoker, options) => (server, await new V1.Coordinator.CoordinatorClient(invoker).GetStatusAsync(new StatusRequest(), options.WithDeadline(DateTime.UtcNow + StatusPatience))),
            enough.Token, (answer, connection) => AddLocalWarnings(answer.Item2, connection))).ToArray();
        (Uri Server, FederationStatus Status)? first = null;
        await foreach (var ended in Task.WhenEach(calls))
        {
            if (!ended.IsCompletedSuccessfully)
            {
                continue;
            }

            first ??= await ended;
            if (IsCoordinators((await ended).Item2))
            {
                first = await ended;
                break;
            }
        }

        await enough.CancelAsync();
        await ((Task)Task.WhenAll(calls)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return first ?? await calls[0];
    }

    private static void AddLocalWarnings(FederationStatus status, ServerConnection connection)
    {
        var now = DateTimeOffset.UtcNow;
        status.Warnings.Add(connection.LocalExpiries().Where(expiry => expiry.IsDue(now)).Select(expiry => expiry.Warning(now)));
    }

    /// <summary>Found out before anything is asked of it: whoever submits a job to one after another may do so twice.</summary>
    private async Task<Uri> CoordinatorAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var servers = parsed.GetValue(_servers)!;
        for (var begun = Stopwatch.StartNew(); servers.Length > 1;)
        {
            var (server, status) = await StatusAsync(parsed, cancellation);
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
        ParseResult parsed, Uri server, Func<CallInvoker, CallOptions, Task<T>> call, CancellationToken cancellation,
        Action<T, ServerConnection>? answered = null)
    {
        var authority = parsed.GetValue(_authority) is { } file ? PemFiles.LoadCertificates(file.FullName) : null;
        var headers = TokenFor(server, parsed) is { } token ? new Metadata { { "authorization", $"Bearer {token}" } } : [];
        using var own = _tls.Files(parsed)?.LoadChain();
        using var connection = new ServerConnection(server, tlsAuthority: null) { Authorities = authority, Own = own, Proxy = parsed.GetValue(_proxy)! };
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
                StatusCode.Unimplemented => new CliException($"{server} runs one job and takes no others. Start it with --service.", ExitCode.Refused, e),
                StatusCode.Unauthenticated or StatusCode.PermissionDenied => new CliException(e.Status.Detail, ExitCode.Refused, e),
                StatusCode.InvalidArgument or StatusCode.NotFound or StatusCode.ResourceExhausted => new CliException(e.Status.Detail, ExitCode.Usage, e),
                _ => ServerContact.Explained(e, server, connection),
            };
        }
    }

    /// <summary>Another machine's server is shown no token but the one that was named for it.</summary>
    private string? TokenFor(Uri server, ParseResult parsed) => parsed.GetValue(_token) is { } named
        ? AdminToken.Read(named.FullName)
        : server.IsLoopback && File.Exists(OwnToken) ? AdminToken.Read(OwnToken) : null;
}
