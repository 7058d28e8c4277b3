using DemoFl.Storage;

namespace DemoFl.Sdk;

/// <summary>The options of a <see cref="FederationClient"/>.</summary>
public sealed class FederationClientOptions
{
    /// <summary>The server's URL, or those of a cluster with commas between them.</summary>
    public string? Server { get; set; }

    /// <summary>The CA certificate (PEM) that verifies the server; null for the system's trust store.</summary>
    public string? TlsCaFile { get; set; }

    /// <summary>An <c>http://</c> or <c>socks5://</c> URL, or <c>none</c>; null for the environment's proxy.</summary>
    public string? Proxy { get; set; }

    /// <summary>Your access token, or the admin token.</summary>
    public string? Token { get; set; }

    /// <summary>A file with that token, in place of <see cref="Token"/>.</summary>
    public string? TokenFile { get; set; }

    /// <summary>The client certificate (PEM), for a server that requires mutual TLS.</summary>
    public string? TlsCertificateFile { get; set; }

    /// <summary>Its private key (PEM); null if it is in the certificate's file.</summary>
    public string? TlsKeyFile { get; set; }

    /// <summary>Receives the log; null for none.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>The codes of the warnings and notes that are only recorded. An unknown code is an error.</summary>
    public IList<string> IgnoreWarnings { get; set; } = [];

    /// <summary>Makes a call with a warning finish its work, and then throw a <see cref="FederationException"/> with the result.</summary>
    public bool FailOnWarning { get; set; }

    internal static OptionNames Names =>
        new()
        {
            [WarningPolicy.IgnoreFlag] = NameOf(nameof(IgnoreWarnings)),
            [WarningPolicy.FailFlag] = NameOf(nameof(FailOnWarning)),
            ["--server"] = NameOf(nameof(Server)),
            ["--tls-ca"] = NameOf(nameof(TlsCaFile)),
            ["--proxy"] = NameOf(nameof(Proxy)),
            ["--token-file"] = NameOf(nameof(TokenFile)),
            ["--tls-cert"] = NameOf(nameof(TlsCertificateFile)),
            ["--tls-key"] = NameOf(nameof(TlsKeyFile)),
            ["--set"] = "JobOptions",
            ["--out"] = "the argument folder",
            ["--service"] = "`demofl server --service`",
            ["--admin-token-file"] = "a token file",
        };

    internal FederationClientOptions Copy() => (FederationClientOptions)MemberwiseClone();

    private static string NameOf(string option) => $"{nameof(FederationClientOptions)}.{option}";
}
