using System.Globalization;
using System.Net;

namespace DemoFl.Wire.Connections;

/// <summary>
/// Matches <c>NO_PROXY</c> as curl does: domains with their subdomains, addresses and networks (<c>10.0.0.0/8</c>), each with an optional
/// port, or <c>*</c> for all. Names are not resolved, so a network matches only servers given by address.
/// </summary>
/// <remarks><c>HttpClient.DefaultProxy</c> is wrong in 6 of the tests' 15 cases, such as those with a port or a wildcard.</remarks>
internal static class NoProxyList
{
    public static bool Contain(string list, Uri server) =>
        list.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Any(entry => Covers(entry, server));

    private static bool Covers(string entry, Uri server)
    {
        var (pattern, port) = Split(entry);
        string host = server.IdnHost.TrimEnd('.');
        return entry == "*"
            || (
                (port is null || port == server.Port)
                && (IPAddress.TryParse(host, out var address) ? Covers(pattern, address) : IsWithin(host, pattern))
            );
    }

    private static bool Covers(string pattern, IPAddress address) =>
        IPNetwork.TryParse(pattern, out var network)
            ? network.Contains(address)
            : IPAddress.TryParse(pattern, out var one) && one.Equals(address);

    private static bool IsWithin(string host, string domain)
    {
        string name = domain.TrimStart('*').Trim('.');
        return name.Length > 0 && $".{host}".EndsWith($".{name}", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>An IPv6 address has colons of its own, and brackets where a port follows.</summary>
    private static (string Pattern, int? Port) Split(string entry)
    {
        int colon = entry.LastIndexOf(':');
        bool mayHavePort = colon > 0 && (entry[colon - 1] == ']' || entry.IndexOf(':') == colon);
        var digits = entry.AsSpan(colon + 1);
        if (mayHavePort && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int port))
        {
            return (entry[..colon].Trim('[', ']'), port);
        }

        return (entry.Trim('[', ']'), null);
    }
}
