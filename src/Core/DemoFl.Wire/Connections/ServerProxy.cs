using System.Net;

namespace DemoFl.Wire.Connections;

/// <summary>
/// Selects the forward proxy for a server: an explicit one, or the environment's (<see cref="FromEnvironment"/>). Loopback servers are
/// never proxied. Credentials in the address are sent only to the proxy. Immutable.
/// </summary>
internal sealed class ServerProxy
{
    private const int SocksPort = 1080;

    private readonly string _name;
    private readonly Func<Uri, WebProxy?> _find;

    private ServerProxy(string name, Func<Uri, WebProxy?> find)
    {
        _name = name;
        _find = find;
    }

    /// <summary>Connects directly, ignoring the environment.</summary>
    public static ServerProxy None { get; } = new("none", _ => null);

    /// <summary>
    /// Uses <c>HTTPS_PROXY</c>, or else <c>ALL_PROXY</c>, for https servers not in <c>NO_PROXY</c>; lower-case names take precedence.
    /// Connects directly to http servers, because most proxies would use HTTP/1.1. Read at connection time.
    /// </summary>
    public static ServerProxy FromEnvironment { get; } = Of(name => CommandContext.Current.Variable(name));

    /// <summary>
    /// Parses <c>http://HOST:PORT</c>, <c>socks5://HOST:PORT</c>, either with <c>NAME:PASSWORD@</c> before the host, or
    /// <c>none</c>.
    /// </summary>
    /// <exception cref="FormatException">The text is invalid. The message gives the syntax without quoting the input.</exception>
    public static ServerProxy Parse(string text)
    {
        if (text == "none")
        {
            return None;
        }

        var proxy = Read(text, "--proxy");
        return new ServerProxy(AddressOf(proxy), server =>
            server.Scheme == Uri.UriSchemeHttp && proxy.Address!.Scheme == Uri.UriSchemeHttp
                ? throw new FormatException(
                    $"The proxy {AddressOf(proxy)} cannot carry HTTP/2 without TLS to {server}. Give the server a certificate, and use https://."
                )
                : proxy
        );
    }

    /// <summary>The address of a server's proxy, without credentials; null if there is none.</summary>
    /// <exception cref="FormatException">
    /// The environment's proxy is invalid, or the proxy cannot carry the server's protocol; the message gives the fix.
    /// </exception>
    public string? AddressFor(Uri server) => For(server) is { } proxy ? AddressOf(proxy) : null;

    /// <summary>The error that <see cref="AddressFor"/> would throw, or null.</summary>
    public string? ErrorFor(Uri server)
    {
        try
        {
            For(server);
            return null;
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    /// <summary><c>none</c>, the proxy without user name and password, or <c>HTTPS_PROXY</c> for the environment.</summary>
    public override string ToString() => _name;

    /// <summary>The proxy setting for the given environment variables.</summary>
    internal static ServerProxy Of(Func<string, string?> environment)
    {
        return new ServerProxy("HTTPS_PROXY", Find);

        WebProxy? Find(Uri server)
        {
            if (server.Scheme != Uri.UriSchemeHttps)
            {
                return null;
            }

            if (FirstOf("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY") is not { } setting)
            {
                return null;
            }

            bool isExempt = FirstOf("no_proxy", "NO_PROXY") is { } exceptions && NoProxyList.Contain(environment(exceptions)!, server);
            return isExempt ? null : Read(environment(setting)!, setting);
        }

        string? FirstOf(params string[] names) => Array.Find(names, name => environment(name) is { Length: > 0 });
    }

    /// <inheritdoc cref="AddressFor"/>
    internal WebProxy? For(Uri server) => server.IsLoopback ? null : _find(server);

    private static string AddressOf(WebProxy proxy) => proxy.Address!.GetLeftPart(UriPartial.Authority);

    /// <summary>Parses a proxy address. The scheme defaults to http, as in other programs.</summary>
    private static WebProxy Read(string text, string setting)
    {
        bool isAddress = Uri.TryCreate(
            text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}",
            UriKind.Absolute,
            out var address
        );
        string? scheme = !isAddress
            ? null
            : address!.Scheme switch
            {
                "http" or "socks4" or "socks4a" or "socks5" => address.Scheme,
                "socks5h" or "socks" => "socks5",
                _ => null,
            };

        // An unescaped character of a password ends the host early, and what follows would be shown as part of it.
        if (scheme is null || address!.Host.Length == 0 || address.PathAndQuery.Length > 1 || address.Fragment.Length > 0)
        {
            throw new FormatException(
                $"{setting} is not a valid proxy address. Write it as http://HOST:PORT or socks5://HOST:PORT, and a password's special characters as %40 for @."
            );
        }

        string[] login = address.UserInfo.Split(':', 2);
        return new WebProxy(new UriBuilder(scheme, address.Host, address.Port < 0 ? SocksPort : address.Port).Uri)
        {
            Credentials =
                login[0].Length == 0 ? null : new NetworkCredential(Uri.UnescapeDataString(login[0]), Uri.UnescapeDataString(login[^1])),
        };
    }
}
