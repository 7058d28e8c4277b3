using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Peers;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace DemoFl.Relay.Tls;

/// <summary>How the server goes into a TLS handshake: which certificate it shows, and what it demands of the client.</summary>
internal sealed class ServerHandshake(ServerSettings settings, CertificateWatch certificates, TimeProvider clock)
{
    public TlsHandshakeCallbackOptions Callback => new()
    {
        HandshakeTimeout = settings.Limits.TlsHandshakeDeadline, OnConnection = context => ValueTask.FromResult(Begin(context)),
    };

    private SslServerAuthenticationOptions Begin(TlsHandshakeCallbackContext context)
    {
        var served = certificates.Current;
        var peer = context.Connection.Features.Get<PeerConnection>()!;
        peer.Binding = served.Binding;
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = served.Context };

        // A session from the pages' port, which asks for no client certificate, must not be resumed on the gRPC port.
        options.AllowTlsResume = peer.Port == PortKind.Grpc;
        if (peer.Port == PortKind.Grpc && (settings.ClientKeys is not null || settings.ClientAuthority is not null))
        {
            options.EnabledSslProtocols = settings.ClientKeys is null ? SslProtocols.None : PeerTls.Protocols;
            options.ClientCertificateRequired = true;

            // A session that is taken up again brings the client's certificate, and not those of its authorities.
            options.AllowTlsResume = settings.ClientAuthority is null;

            // Where a client's certificate says that its issuer is to be had must not make this server call there.
            options.CertificateChainPolicy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
            options.RemoteCertificateValidationCallback = (_, shown, chain, _) => IsLetIn(shown as X509Certificate2, chain, peer);
        }

        return options;
    }

    private bool IsLetIn(X509Certificate2? shown, X509Chain? chain, PeerConnection peer)
    {
        if (Complaint(shown, chain) is not { } complaint)
        {
            return true;
        }

        peer.Report(AuditKind.JoinRefused, complaint, isExpected: settings.ArePeersChanging());
        return false;
    }

    private string? Complaint(X509Certificate2? shown, X509Chain? chain) =>
        settings.ClientKeys?.TryFind(shown, out _) == false ? "The client's TLS certificate has no key that is listed."
        : (settings.ClientAuthority?.JudgeClient(shown, chain?.ChainPolicy.ExtraStore ?? [], clock.GetUtcNow()) as TrustDecision.Refused)?.Reason
            ?? Revocation(shown);

    private string? Revocation(X509Certificate2? shown) =>
        shown is not null && settings.Rosters?.Current is { } roster && roster.Revokes(shown.PublicKey.ExportSubjectPublicKeyInfo())
            ? $"The client's TLS certificate has a key that {roster} revokes."
            : null;
}
