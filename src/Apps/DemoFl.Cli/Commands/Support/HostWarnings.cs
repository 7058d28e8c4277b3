using System.CommandLine;

namespace DemoFl.Cli.Commands;

/// <summary>Warnings at the start of a server or institution whose setup exposes results or keys.</summary>
internal static class HostWarnings
{
    public static Option<bool> HttpTrusted() =>
        new("--http-trusted")
        {
            Description = "Only trusted users reach --http-port: it needs no TLS, and a host without tokens shows everybody its results.",
        };

    /// <summary>Takes the words of the command line itself, without those of a configuration file or profile.</summary>
    public static Diagnostic? OfProxyLogin(string[] args)
    {
        var proxies = args.Where(
            (word, i) => word.StartsWith(Flags.Proxy, StringComparison.Ordinal) || (i > 0 && args[i - 1] == Flags.Proxy)
        );
        return proxies.Any(proxy => proxy.Contains('@', StringComparison.Ordinal))
            ? SetupCodes.ProxyLoginVisible.Of(
                "Other users of this machine can see the login in --proxy. "
                    + "Put the proxy into HTTPS_PROXY, a configuration file or a profile."
            )
            : null;
    }
}
