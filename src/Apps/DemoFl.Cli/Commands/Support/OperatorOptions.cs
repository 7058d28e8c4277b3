using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Cli.Commands;

/// <summary>Which server an operator talks to, or which several, and by what right.</summary>
internal sealed class OperatorOptions
{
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

    private readonly Option<TimeSpan> _wait = SharedOptions.Patience(
        "--wait-for-server", "Wait up to this long, such as 1m, for a starting server, its token file and a cluster's election.");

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
    public IEnumerable<Option> ClientOptions => [_proxy, _authority, _token, _wait];

    /// <summary>The options that a profile may hold.</summary>
    public IEnumerable<Option> Connection => [_servers, _proxy, _authority, _token, .. _tls.Options];

    public bool HasServer(ParseResult parsed) => parsed.GetValue(_servers) is { Length: > 0 };

    public JobClient Connect(ParseResult parsed, CancellationToken cancellation) =>
        Read(parsed).Jobs(parsed.InvocationConfiguration.Error, cancellation);

    public void AddTo(Command command)
    {
        command.Add(_profile);
        command.Add(_servers);
        command.Add(_proxy);
        command.Add(_authority);
        command.Add(_token);
        command.Add(_wait);
        if (!_sharesTls)
        {
            _tls.AddTo(command);
        }
    }

    /// <inheritdoc cref="OperatorConnection.AskServiceAsync"/>
    public Task<T> AskServiceAsync<T>(ParseResult parsed, Func<CallInvoker, CallOptions, Task<T>> call, CancellationToken cancellation) =>
        Read(parsed).AskServiceAsync(call, cancellation);

    /// <inheritdoc cref="OperatorConnection.StatusAsync(CancellationToken)"/>
    public Task<(Uri Server, FederationStatus Status)> StatusAsync(ParseResult parsed, CancellationToken cancellation) =>
        Read(parsed).StatusAsync(cancellation);

    private OperatorConnection Read(ParseResult parsed) => new(parsed.GetValue(_servers)!)
    {
        Authority = parsed.GetValue(_authority)?.FullName, Certificate = _tls.Files(parsed), Proxy = parsed.GetValue(_proxy)!,
        Token = parsed.GetValue(_token) is { } file ? () => AdminToken.Read(file.FullName) : null, LocalTokenFile = CommandContext.Current.PathOf(OwnToken),
        StartPatience = parsed.GetValue(_wait), AwaitedTokenFile = parsed.GetValue(_token)?.FullName,
    };
}
