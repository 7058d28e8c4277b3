using System.CommandLine;
using System.Globalization;
using System.Net;

namespace DemoFl.Cli.Commands;

/// <summary><c>--metrics-port</c>.</summary>
internal static class MetricsOption
{
    public static Option<IPEndPoint?> Create() =>
        new("--metrics-port")
        {
            Description =
                "Port for Prometheus (/metrics) and a node's probes (/healthz, /readyz). "
                + "Loopback only, unless given as ADDRESS:PORT. Default: disabled.",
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

                result.AddError($"--metrics-port {text} is neither a port nor an address with one, such as 9464 or 0.0.0.0:9464.");
                return null;
            },
        };
}
