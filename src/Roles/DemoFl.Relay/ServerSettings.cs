using System.Net;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Relay.Peers;
using DemoFl.Relay.Tls;

namespace DemoFl.Relay;

/// <summary>How a server listens, whom it trusts and where it keeps its run.</summary>
internal sealed record ServerSettings
{
    /// <summary>Checkpoints kept besides the newest where nothing else is said.</summary>
    public const int DefaultOlderCheckpoints = Retention.DefaultOlderCheckpoints;

    /// <summary>The address to listen on; the loopback address by default.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>The gRPC port; 0 takes a free one.</summary>
    public int Port { get; init; }

    /// <summary>The port of the HTTP/1.1 pages, a port of their own; 0 takes a free one, null has none.</summary>
    public int? HttpPort { get; init; }

    /// <summary>Whether the pages are served over TLS too, with the same certificate. No client certificate is required there.</summary>
    public bool HttpTls { get; init; }

    /// <summary>The TLS certificate with its key and the intermediate CA certificates; null for plaintext.</summary>
    public OwnCertificate? Chain { get; init; }

    /// <summary>Where newer ones of the certificate will lie; null keeps it for the life of the server.</summary>
    public CertificateFiles? CertificateFiles { get; init; }

    /// <summary>Told of the certificate's life, from any thread, one call at a time; must return quickly and not throw.</summary>
    public Action<CertificateNews>? OnCertificate { get; init; }

    /// <summary>Lets in only clients with a TLS certificate of this authority; null asks no client for one.</summary>
    public FederationTrust? ClientAuthority { get; init; }

    /// <summary>The keys of clients that are let in; null asks no client for a certificate.</summary>
    public PinnedKeys? ClientKeys { get; init; }

    /// <summary>Plaintext beyond loopback, said in so many words.</summary>
    public bool Insecure { get; init; }

    /// <summary>The coordinator's signing key.</summary>
    public required IdentityKey Key { get; init; }

    /// <summary>The server's name.</summary>
    public string Name { get; init; } = "server";

    /// <summary>Which nodes belong.</summary>
    public required ITrustPolicy Trust { get; init; }

    /// <summary>The signed roster, or null.</summary>
    internal RosterStore? Rosters => (Trust as RosterTrust)?.Store;

    /// <summary>Join tokens, or null when none are asked for.</summary>
    public JoinTokens? Tokens { get; init; }

    /// <summary>What operators show on the pages' port to hold or end the run or remove a node; null lets nobody.</summary>
    public AdminToken? AdminToken { get; init; }

    /// <summary>The run folder.</summary>
    public required string Folder { get; init; }

    /// <summary>Go on with the run in the folder.</summary>
    public bool Resume { get; init; }

    /// <summary>
    /// Bytes of received vectors kept in memory, 1 GiB by default; what comes beyond lies encrypted in the run folder until its round closes. 0
    /// keeps none in memory. Vectors of a model of 16 MiB or more stay in memory only if this is above the default.
    /// </summary>
    public long VectorMemoryBudget { get; init; } = 1L << 30;

    /// <summary>Checkpoints kept besides the newest, 2 by default; null keeps every one.</summary>
    public int? OlderCheckpoints { get; init; } = DefaultOlderCheckpoints;

    /// <summary>Finished jobs that a service keeps, at least 1; null keeps every one.</summary>
    internal int? KeptJobs { get; init; }

    /// <summary>The time after which a service's training job yields to another; null runs them in order of submission.</summary>
    internal TimeSpan? TimeSlice { get; init; }

    /// <summary>Whether a service's jobs are private unless they say otherwise.</summary>
    internal bool HasPrivateJobs { get; init; }

    /// <summary>Whether the HTTP port asks callers on this machine for a token too.</summary>
    internal bool HttpRequiresToken { get; init; }

    /// <summary>Whether only trusted users reach the HTTP port, so that a server without tokens shows everybody its results.</summary>
    internal bool IsHttpTrusted { get; init; }

    /// <summary>Whether the operator accepts that any node which reaches a port beyond loopback can join.</summary>
    internal bool TrustsFirstUse { get; init; }

    /// <summary>Whether the server belongs to a local run, which does not wait for a faulty party.</summary>
    internal bool IsLocalRun { get; init; }

    /// <summary>Whether the parties of a local run train on the table from which the server's test set is held out.</summary>
    internal bool SharesTestTable { get; init; }

    /// <summary>The parties of the server's only job; 0 for a service.</summary>
    internal int ExpectedNodes { get; init; }

    /// <summary>What peers may take of the ports.</summary>
    internal HostLimits Limits { get; init; } = new();

    /// <summary>The keys of all servers that hold the run, where there are several: what one of them has signed, each believes.</summary>
    internal IReadOnlyList<ReadOnlyMemory<byte>> Colleagues { get; init; } = [];

    /// <summary>Whether this is a server's second port, for its peers. It has no gauges, which would overwrite the first port's.</summary>
    internal bool IsClusterPort { get; init; }

    /// <summary>Whether the other servers may still have another membership, so that calls with an unlisted key are expected.</summary>
    internal Func<bool> ArePeersChanging { get; init; } = () => false;

    /// <summary>What is wrong with these settings, one line each.</summary>
    public IReadOnlyList<string> Errors()
    {
        var errors = new List<string>();
        if (Chain is null && !IPAddress.IsLoopback(Address) && !Insecure)
        {
            errors.Add($"Plaintext on {Address} would show sessions to the network. Give --tls-cert and --tls-key, or say --insecure.");
        }

        if (Chain is not null && !ServedCertificate.IsForServers(Chain.Certificate))
        {
            errors.Add("The TLS certificate is not a server's: its extended key usage leaves out server authentication. Make one with `demofl keys server`.");
        }

        if (Chain is null && ClientAuthority is not null)
        {
            errors.Add("--tls-client-ca asks for certificates, and there is no TLS to show them in. Give --tls-cert and --tls-key.");
        }

        if (HttpTls && (Chain is null || HttpPort is null))
        {
            errors.Add("--http-tls serves the HTTP port with the server's certificate. Give --http-port, --tls-cert and --tls-key.");
        }

        if (Port is < 0 or > 65535)
        {
            errors.Add($"--port is {Port}; it must be 0 to 65535.");
        }

        if (HttpPort is < 0 or > 65535 || (HttpPort is > 0 && HttpPort == Port))
        {
            errors.Add($"--http-port is {HttpPort}; it must be 0 to 65535 and differ from --port.");
        }

        if (VectorMemoryBudget < 0)
        {
            errors.Add($"The memory budget for vectors is {VectorMemoryBudget} bytes; it must be 0 or more.");
        }

        if (OlderCheckpoints < 0)
        {
            errors.Add($"--keep-checkpoints is {OlderCheckpoints}; it must be 0 or more, or all.");
        }

        return errors;
    }
}
