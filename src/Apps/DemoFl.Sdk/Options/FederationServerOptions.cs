using DemoFl.Storage;

namespace DemoFl.Sdk;

/// <summary>The options of a hosted server. They mean the same as those of <c>demofl server --service</c>.</summary>
public sealed class FederationServerOptions
{
    /// <summary>The folder of the jobs and their results; <c>runs/server</c> by default.</summary>
    public string Folder { get; set; } = "runs/server";

    /// <summary>The IP address to listen on; loopback by default.</summary>
    public string Listen { get; set; } = "127.0.0.1";

    /// <summary>The gRPC port; 7070 by default, and 0 picks a free one.</summary>
    public int Port { get; set; } = 7070;

    /// <summary>Receives the server's address, with the real port, while the host starts.</summary>
    public Action<Uri>? OnListening { get; set; }

    /// <summary>The signing key, which is created at the first start; null for <c>server.key</c> in the folder.</summary>
    public string? KeyFile { get; set; }

    /// <summary>The admin token, which is created at the first start; null for <c>admin.token</c> in the folder.</summary>
    public string? AdminTokenFile { get; set; }

    /// <summary>The join tokens; null to ask for none.</summary>
    public string? JoinTokensFile { get; set; }

    /// <summary>The plain or signed roster. Without it or a federation key, keys are trusted on first use.</summary>
    public string? RosterFile { get; set; }

    /// <summary>The certificate of the CA that certifies nodes.</summary>
    public string? FederationKeyFile { get; set; }

    /// <summary>Allows connections between machines without a roster or a federation key.</summary>
    public bool TrustOnFirstUse { get; set; }

    /// <summary>Allows unencrypted connections between machines.</summary>
    public bool Insecure { get; set; }

    /// <summary>The TLS certificate (PEM), which is reloaded when it changes.</summary>
    public string? TlsCertificateFile { get; set; }

    /// <summary>Its private key (PEM); null if it is in the certificate's file.</summary>
    public string? TlsKeyFile { get; set; }

    /// <summary>Requires mutual TLS with a certificate from this CA.</summary>
    public string? TlsClientCaFile { get; set; }

    /// <summary>The port of the web console and the metrics; null for none.</summary>
    public int? HttpPort { get; set; }

    /// <summary>Serves that port over TLS.</summary>
    public bool HttpTls { get; set; }

    /// <summary>States that only trusted machines reach that port, so that it needs no TLS.</summary>
    public bool HttpTrusted { get; set; }

    /// <summary>Shows results only with a token, also on this machine.</summary>
    public bool HttpRequireToken { get; set; }

    /// <summary>The number of finished jobs to keep; null for all.</summary>
    public int? KeepJobs { get; set; }

    /// <summary>The time after which a training job yields to the others, up to 7 days; null runs each to its end.</summary>
    public TimeSpan? TimeSlice { get; set; }

    /// <summary>Shows a new job only to its author and administrators, unless it sets the key <c>readers</c>.</summary>
    public bool PrivateJobs { get; set; }

    /// <summary>The codes of the warnings and notes that are only recorded. An unknown code is an error.</summary>
    public IList<string> IgnoreWarnings { get; set; } = [];

    internal static OptionNames Names =>
        new()
        {
            [WarningPolicy.IgnoreFlag] = NameOf(nameof(IgnoreWarnings)),
            ["--folder"] = NameOf(nameof(Folder)),
            ["--listen"] = NameOf(nameof(Listen)),
            ["--port"] = NameOf(nameof(Port)),
            ["--key"] = NameOf(nameof(KeyFile)),
            ["--admin-token-file"] = NameOf(nameof(AdminTokenFile)),
            ["--tokens"] = NameOf(nameof(JoinTokensFile)),
            ["--roster"] = NameOf(nameof(RosterFile)),
            ["--federation-key"] = NameOf(nameof(FederationKeyFile)),
            ["--trust-on-first-use"] = NameOf(nameof(TrustOnFirstUse)),
            ["--insecure"] = NameOf(nameof(Insecure)),
            ["--tls-cert"] = NameOf(nameof(TlsCertificateFile)),
            ["--tls-key"] = NameOf(nameof(TlsKeyFile)),
            ["--tls-client-ca"] = NameOf(nameof(TlsClientCaFile)),
            ["--http-port"] = NameOf(nameof(HttpPort)),
            ["--http-tls"] = NameOf(nameof(HttpTls)),
            ["--http-trusted"] = NameOf(nameof(HttpTrusted)),
            ["--http-require-token"] = NameOf(nameof(HttpRequireToken)),
            ["--keep-jobs"] = NameOf(nameof(KeepJobs)),
            ["--time-slice"] = NameOf(nameof(TimeSlice)),
        };

    private static string NameOf(string option) => $"{nameof(FederationServerOptions)}.{option}";
}
