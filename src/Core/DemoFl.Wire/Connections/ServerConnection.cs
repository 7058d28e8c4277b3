using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Node.Connections;

/// <summary>
/// A process's connections to a server, shared by its nodes. Control, heartbeats and bulk data each have their own, to avoid head-of-line
/// blocking. Records the server's certificate on the control connection for channel binding. Thread-safe.
/// </summary>
internal sealed class ServerConnection : IDisposable
{
    private const int StreamWindowBytes = 4 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly Uri _server;
    private readonly IServerCertificateValidator _validator;
    private readonly SslProtocols _protocols;
    private volatile bool _wasAsked;
    private BoundChannel? _control;
    private OwnCertificate? _shown;
    private bool _disposed;

    /// <summary>Prepares connections; nothing is sent yet.</summary>
    /// <param name="server">http or https.</param>
    /// <param name="tlsAuthority">The CA of the server's certificate, or null for the system trust store.</param>
    /// <param name="own">The client certificate with its key, or null. Owned by the caller.</param>
    public ServerConnection(Uri server, X509Certificate2? tlsAuthority, X509Certificate2? own = null)
        : this(
            server,
            new CaCertificateValidator(server, new ServerTrust(tlsAuthority is null ? null : [tlsAuthority])),
            own,
            SslProtocols.None
        ) { }

    /// <summary>Prepares connections to an institution: mutual TLS, with identity keys pinned at both ends.</summary>
    /// <param name="server">The institution's https address.</param>
    /// <param name="key">Its identity key, encoded (<see cref="IdentityPublicKey"/>).</param>
    /// <param name="own">The client certificate with its key (<see cref="IdentityKey.CertifySelf"/>); owned by the caller.</param>
    public ServerConnection(Uri server, ReadOnlyMemory<byte> key, X509Certificate2 own)
        : this(server, new PinnedServer(server, key), own, PeerTls.Protocols) { }

    private ServerConnection(Uri server, IServerCertificateValidator validator, X509Certificate2? own, SslProtocols protocols)
    {
        (_server, _validator, _protocols) = (server, validator, protocols);
        Own = own is null ? null : new OwnCertificate(own);
    }

    /// <summary>The server, http or https.</summary>
    public Uri Address => _server;

    /// <summary>Trusted CAs that replace the constructor's; null keeps it.</summary>
    public X509Certificate2Collection? Authorities
    {
        init => _validator = value is null ? _validator : new CaCertificateValidator(_server, new ServerTrust(value));
    }

    /// <summary>Trusted CAs from a reloadable file, replacing the fixed ones; null keeps those.</summary>
    public ServerTrust? Trust
    {
        init => _validator = value is null ? _validator : new CaCertificateValidator(_server, value);
    }

    /// <summary>The client certificate with its chain, or null. Owned by the caller.</summary>
    public OwnCertificate? Own { get; init; }

    /// <summary>Supplies the current client certificate, if it can be renewed. Earlier results may still be in use.</summary>
    public Func<OwnCertificate?>? OwnNow { get; init; }

    /// <summary>The proxy setting; from the environment by default.</summary>
    public ServerProxy Proxy { get; init; } = ServerProxy.FromEnvironment;

    /// <summary>The validation error of the server's last certificate, in a sentence or two; null if there was none.</summary>
    public string? CertificateComplaint { get; private set; }

    /// <summary>Whether that error is only about the validity period, which a corrected clock or renewed certificate fixes.</summary>
    public bool IsOutOfTime { get; private set; }

    /// <summary>The channel for control streams.</summary>
    /// <exception cref="FormatException"><see cref="Proxy"/> is unusable for this server; the message gives the fix.</exception>
    public GrpcChannel Control => Current.Channel;

    /// <summary>The channel for vectors and envelopes.</summary>
    public GrpcChannel Bulk => Current.Bulk;

    /// <summary>The join queue of the nodes that share these connections.</summary>
    public JoinQueue Joins { get; } = new();

    /// <summary>Their cache of fetched party lists.</summary>
    public FetchedParties Parties { get; } = new();

    /// <summary>
    /// The control channel with its certificate binding. Replaced when the server's certificate changes, which ends the old channel's
    /// streams.
    /// </summary>
    public BoundChannel Current
    {
        get
        {
            lock (_gate)
            {
                if (_control is null or { IsOutdated: true } && !_disposed)
                {
                    _control?.Dispose();
                    _shown = Newest;
                    _control = new BoundChannel(Open);
                }

                return _control ?? throw new ObjectDisposedException(nameof(ServerConnection));
            }
        }
    }

    /// <inheritdoc cref="CaCertificateValidator.ServerExpiry"/>
    internal CertificateExpiry? ServerExpiry => (_validator as CaCertificateValidator)?.ServerExpiry;

    /// <inheritdoc cref="CaCertificateValidator.AuthorityEnd"/>
    internal DateTimeOffset? AuthorityEnd => (_validator as CaCertificateValidator)?.AuthorityEnd;

    /// <summary>Whether the connections have a client certificate to show.</summary>
    internal bool ShowsCertificate => _shown is not null;

    private OwnCertificate? Newest => OwnNow is null ? Own : OwnNow();

    /// <summary>The expiries of this end's files: the trusted CA and the client certificate.</summary>
    internal IEnumerable<CertificateExpiry> LocalExpiries()
    {
        if (AuthorityEnd is { } authority)
        {
            yield return CertificateExpiry.OfAuthority("this machine", authority);
        }

        if (CertificateExpiry.EndOf(Newest?.Encoded) is { } own)
        {
            yield return CertificateExpiry.OfClient("this machine", own);
        }
    }

    /// <summary>Reconnects if the client certificate was renewed, which ends existing streams.</summary>
    public void Refresh()
    {
        lock (_gate)
        {
            if (_control is not null && Newest != _shown)
            {
                Reconnect();
            }
        }
    }

    /// <summary>Reconnects, possibly to another server behind the address, which ends existing streams.</summary>
    public void Reconnect()
    {
        lock (_gate)
        {
            _control?.Dispose();
            _control = null;
        }
    }

    /// <summary>
    /// Diagnoses a missing or rejected client certificate; null otherwise. A rejecting server closes the connection silently, like one that
    /// is stopping, so only two failures in a row are conclusive. Institutions pin their keys, so their failures are never permanent.
    /// </summary>
    public string? RefusalOf(RpcException failure) =>
        !_wasAsked || _validator is PinnedServer || !CallFailure.IsHangUp(failure) ? null
        : _shown is not null ? $"{_server} rejects the TLS client certificate. Get one issued by the CA in its --tls-client-ca."
        : $"{_server} asks for a TLS certificate, and there is none. Make one beside the node's key by `demofl keys node --ca`, or give --tls-cert and --tls-key.";

    /// <summary>
    /// Diagnoses a forward or reverse proxy failure; null otherwise. Never permanent among institutions, since another may become
    /// coordinator.
    /// </summary>
    public ProxyFailure? ProxyFailureOf(RpcException failure)
    {
        var found = CallFailure.Causes(failure).OfType<NonGrpcResponseException>().FirstOrDefault()?.Failure
            ?? (Proxy.AddressFor(_server) is { } proxy ? ProxyFailure.OfForwardProxy(failure, proxy, _server) : null)
            ?? (
                _server.Scheme == Uri.UriSchemeHttps && CertificateComplaint is null && !_wasAsked
                    ? ProxyFailure.OfProtocol(failure, _server)
                    : null
            );
        return _validator is PinnedServer && found is not null ? found with { IsFinal = false } : found;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            _control?.Dispose();
        }
    }

    private GrpcChannel Open(Func<X509Certificate2, bool> accept)
    {
        var proxy = Proxy.For(_server);
        var handler = new SocketsHttpHandler
        {
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = StreamWindowBytes,
            KeepAlivePingDelay = TimeSpan.FromSeconds(10),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(10),
            ConnectTimeout = TimeSpan.FromSeconds(10),
            UseProxy = proxy is not null,
            Proxy = proxy,
            PlaintextStreamFilter = (context, _) => ValueTask.FromResult(AfterHandshake(context.PlaintextStream)),
            SslOptions = new SslClientAuthenticationOptions
            {
                EnabledSslProtocols = _protocols,

                // Use a prebuilt context: for a certificate from a selection callback, the platform would look for its issuer on the
                // network.
                ClientCertificateContext = _shown?.Context,
                LocalCertificateSelectionCallback = _shown is null
                    ? (_, _, _, server, _) => ShowNothing(isAsked: server is not null)
                    : null,
                CertificateChainPolicy = new X509ChainPolicy
                {
                    DisableCertificateDownloads = true,
                    RevocationMode = X509RevocationMode.NoCheck,
                },
                RemoteCertificateValidationCallback = (_, shown, chain, _) =>
                {
                    if (shown is not X509Certificate2 certificate || !IsTrusted(certificate, chain))
                    {
                        return false;
                    }

                    return accept(certificate) ? true : throw new CertificateChangedException();
                },
            },
        };

        // Pass an HttpClient. Given the handler, gRPC opens its own connections, which bypass the proxy and add a wrapper to every read and
        // write.
        var options = new GrpcChannelOptions
        {
            HttpClient = new HttpClient(new NonGrpcResponseHandler(_server, new IdleCloseHandler(handler)))
            {
                Timeout = Timeout.InfiniteTimeSpan,
            },
            DisposeHttpClient = true,
        };
        CallLimits.Set(options);
        return GrpcChannel.ForAddress(_server, options);
    }

    /// <summary>Presents no client certificate and records whether the server requested one.</summary>
    private X509Certificate ShowNothing(bool isAsked)
    {
        _wasAsked |= isAsked;
        return null!;
    }

    /// <summary>Runs after the handshake: a local certificate is set only if the server requested one.</summary>
    private Stream AfterHandshake(Stream stream)
    {
        _wasAsked |= stream is SslStream { LocalCertificate: not null };
        return stream;
    }

    private bool IsTrusted(X509Certificate2 certificate, X509Chain? chain)
    {
        var complaint = _validator.ComplaintAbout(certificate, chain?.ChainPolicy.ExtraStore ?? []);
        CertificateComplaint =
            complaint is not null && Proxy.AddressFor(_server) is { } proxy
                ? $"{complaint.Reason} If the proxy {proxy} intercepts TLS, have its operator exempt this server."
                : complaint?.Reason;
        IsOutOfTime = complaint is { Passes: true };
        return complaint is null;
    }
}
