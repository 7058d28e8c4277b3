using System.CommandLine;
using System.Globalization;
using System.Net;

namespace DemoFl.Cli.Commands;

/// <summary><c>--metrics-port</c>.</summary>
internal static class MetricsOption
{
    public static Option<IPEndPoint?> Create() =>
        Port("--metrics-port", "Port for Prometheus (/metrics) and a node's probes (/healthz, /readyz).", example: 9464);

    /// <summary>An option of the same form.</summary>
    public static Option<IPEndPoint?> Port(string name, string purpose, int example) =>
        new(name)
        {
            Description = $"{purpose} Loopback only, unless given as ADDRESS:PORT. Default: disabled.",
            HelpName = "[ADDRESS:]PORT",
            CustomParser = result =>
            {
                string text = result.Tokens[0].Value;
                if (ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
                {
                    return new IPEndPoint(IPAddress.Loopback, port);
                }

                if (IPEndPoint.TryParse(text, out var place) && text.EndsWith($":{place.Port}", StringComparison.Ordinal))
                {
                    return place;
                }

                result.AddError($"{name} {text} is neither a port nor an address with one, such as {example} or 0.0.0.0:{example}.");
                return null;
            },
        };
}
