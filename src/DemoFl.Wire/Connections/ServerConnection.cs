using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Node.Connections;

/// <summary>
/// A process's connections to a server: one for control, one for heartbeats, one for vectors and envelopes, so that no model delays a word, and
/// nothing a beat. Shared by the nodes that the process hosts. Remembers the certificate that the server showed on the control connection, for the channel binding. Thread-safe.
/// </summary>
public sealed class ServerConnection : IDisposable
{
    private const int StreamWindowBytes = 4 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly Uri _server;
    private readonly IServerJudge _judge;
    private readonly SslProtocols _protocols;
    private volatile bool _wasAsked;
    private BoundChannel? _control;
    private OwnCertificate? _shown;
    private bool _disposed;

    /// <summary>Prepares connections; nothing is sent yet.</summary>
    /// <param name="server">http or https.</param>
    /// <param name="tlsAuthority">The authority that signed the server's certificate, or null for the machine's own store.</param>
    /// <param name="own">This end's certificate with its key, for a server that asks for one; null for none. Owned by the caller.</param>
    public ServerConnection(Uri server, X509Certificate2? tlsAuthority, X509Certificate2? own = null)
        : this(server, new CertifiedServer(server, new ServerTrust(tlsAuthority is null ? null : [tlsAuthority])), own, SslProtocols.None)
    {
    }

    /// <summary>Likewise to an institution, in TLS 1.3 alone, where both ends know each other by their identity keys.</summary>
    /// <param name="server">Where it listens, https.</param>
    /// <param name="key">Its identity key, encoded (<see cref="IdentityPublicKey"/>).</param>
    /// <param name="own">This end's certificate with its key (<see cref="IdentityKey.CertifySelf"/>); owned by the caller.</param>
    public ServerConnection(Uri server, ReadOnlyMemory<byte> key, X509Certificate2 own)
        : this(server, new PinnedServer(server, key), own, SslProtocols.Tls13)
    {
    }

    private ServerConnection(Uri server, IServerJudge judge, X509Certificate2? own, SslProtocols protocols)
    {
        (_server, _judge, _protocols) = (server, judge, protocols);
        Own = own is null ? null : new OwnCertificate(own);
    }

    /// <summary>The server, http or https.</summary>
    public Uri Address => _server;

    /// <summary>In place of one authority, several, whose servers are trusted; null leaves it at that one.</summary>
    public X509Certificate2Collection? Authorities
    {
        init => _judge = value is null ? _judge : new CertifiedServer(_server, new ServerTrust(value));
    }

    /// <summary>In place of authorities that stay the same, those of a file that may change; null leaves it at these.</summary>
    public ServerTrust? Trust
    {
        init => _judge = value is null ? _judge : new CertifiedServer(_server, value);
    }

    /// <summary>This end's certificate with those of the authorities that issued it, for a server that asks; null for none. Owned by the caller.</summary>
    public OwnCertificate? Own { get; init; }

    /// <summary>Gives it as it is now, where it may be renewed; what it gave before may still be in use.</summary>
    public Func<OwnCertificate?>? OwnNow { get; init; }

    /// <summary>The way to the server; what the environment says by default.</summary>
    public ServerProxy Proxy { get; init; } = ServerProxy.FromEnvironment;

    /// <summary>What is wrong with the certificate that the server showed last, as a sentence or two; null while there was nothing.</summary>
    public string? CertificateComplaint { get; private set; }

    /// <summary>Whether a clock that is put right, or a newer certificate, is all that it takes.</summary>
    public bool IsOutOfTime { get; private set; }

    /// <summary>For control streams.</summary>
    /// <exception cref="FormatException">There is no way to the server as <see cref="Proxy"/> has it; the text says what to do.</exception>
    public GrpcChannel Control => Current.Channel;

    /// <summary>For vectors and envelopes.</summary>
    public GrpcChannel Bulk => Current.Bulk;

    /// <summary>
    /// SHA-256 of the server's certificate on the control connection (RFC 5929, tls-server-end-point); zero in plaintext or before the
    /// first connection.
    /// </summary>
    public Hash256 Binding => Current.Binding;

    /// <summary>The joins of the nodes that share this.</summary>
    public JoinQueue Joins { get; } = new();

    /// <summary>The long lists of parties that those nodes fetch.</summary>
    public FetchedParties Parties { get; } = new();

    /// <summary>The control channel and its certificate as one. After the server changed its certificate, a new one; streams on the old one end.</summary>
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

    /// <summary>Whether the server has shown another certificate than on the first connection: the next one begins anew with it.</summary>
    public bool HasAnotherCertificate
    {
        get
        {
            lock (_gate)
            {
                return _control is { IsOutdated: true };
            }
        }
    }

    private OwnCertificate? Newest => OwnNow is null ? Own : OwnNow();

    /// <summary>Goes over to new connections where this end's certificate has been renewed; streams on the old ones end.</summary>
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

    /// <summary>Goes over to new connections, which may lead elsewhere; streams on the old ones end.</summary>
    public void Reconnect()
    {
        lock (_gate)
        {
            _control?.Dispose();
            _control = null;
        }
    }

    /// <summary>
    /// What a call's failure says of this end's certificate, or null for nothing. A server that asks for one and does not take it ends the connection without a
    /// word, as one does that is stopping: only a second time in a row is it sure. Institutions know each other's keys beforehand, so theirs is never refused for good.
    /// </summary>
    public string? RefusalOf(RpcException failure) =>
        !_wasAsked || _judge is PinnedServer || !CallFailure.IsHangUp(failure) ? null
        : _shown is not null ? $"{_server} does not take the TLS certificate that it is shown. Have the authority of its --tls-client-ca issue one."
        : $"{_server} asks for a TLS certificate, and there is none. Make one beside the node's key by `demofl keys node --ca`, or give --tls-cert and --tls-key.";

    /// <summary>What a proxy, on the way or before the server, has to do with a call's failure, or null for nothing. Among institutions it is never final: another one may coordinate next.</summary>
    public ProxyFailure? ProxyFailureOf(RpcException failure)
    {
        var found = CallFailure.Causes(failure).OfType<ForeignAnswerException>().FirstOrDefault()?.Failure
            ?? (Proxy.AddressFor(_server) is { } proxy ? ProxyFailure.OfWay(failure, proxy, _server) : null)
            ?? (_server.Scheme == Uri.UriSchemeHttps && CertificateComplaint is null && !_wasAsked ? ProxyFailure.OfProtocol(failure, _server) : null);
        return _judge is PinnedServer && found is not null ? found with { IsFinal = false } : found;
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
            PlaintextStreamFilter = (context, _) => ValueTask.FromResult(Shaken(context.PlaintextStream)),
            SslOptions = new SslClientAuthenticationOptions
            {
                EnabledSslProtocols = _protocols,

                // Prepared beforehand: what a selection callback returns makes the platform look for its issuer in the network.
                ClientCertificateContext = _shown?.Context,
                LocalCertificateSelectionCallback = _shown is null ? (_, _, _, server, _) => ShowNothing(isAsked: server is not null) : null,
                CertificateChainPolicy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
                RemoteCertificateValidationCallback = (_, shown, chain, _) =>
                    shown is X509Certificate2 certificate && IsTrusted(certificate, chain) && accept(certificate),
            },
        };

        // A channel that is given the handler itself makes connections past it: without its proxy, and with a layer around each that every byte passes.
        var options = new GrpcChannelOptions { HttpClient = new HttpClient(new ForeignAnswers(_server, handler)) { Timeout = Timeout.InfiniteTimeSpan }, DisposeHttpClient = true };
        CallLimits.Set(options);
        return GrpcChannel.ForAddress(_server, options);
    }

    /// <summary>There is nothing to show, and now it is known whether the server asked.</summary>
    private X509Certificate ShowNothing(bool isAsked)
    {
        _wasAsked |= isAsked;
        return null!;
    }

    /// <summary>After the handshake, a certificate was shown if the server asked for one.</summary>
    private Stream Shaken(Stream stream)
    {
        _wasAsked |= stream is SslStream { LocalCertificate: not null };
        return stream;
    }

    private bool IsTrusted(X509Certificate2 certificate, X509Chain? chain)
    {
        var complaint = _judge.ComplaintAbout(certificate, chain?.ChainPolicy.ExtraStore ?? []);
        CertificateComplaint = complaint is not null && Proxy.AddressFor(_server) is { } proxy
            ? $"{complaint.Reason} If the proxy {proxy} looks into TLS, have its operator except this server."
            : complaint?.Reason;
        IsOutOfTime = complaint is { Passes: true };
        return complaint is null;
    }
}
