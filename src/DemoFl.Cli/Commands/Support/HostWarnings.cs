using System.CommandLine;
using System.Net;

namespace DemoFl.Cli.Commands;

/// <summary>Warnings at the start of a server or institution whose setup exposes results or keys.</summary>
internal static class HostWarnings
{
    public static Option<bool> HttpTrusted() =>
        new("--http-trusted") { Description = "Only trusted machines reach --http-port: do not warn that it lacks TLS or tokens." };

    public static void Write(ParseResult parsed, params IEnumerable<string?> warnings)
    {
        foreach (string warning in warnings.OfType<string>())
        {
            parsed.InvocationConfiguration.Error.WriteLine($"Warning: {TextTable.Printable(warning)}");
        }
    }

    public static string? OfInstitutionConsole(IPAddress address, int? httpPort) =>
        httpPort is null || IPAddress.IsLoopback(address)
            ? null
            : "--http-port shows the whole console, with results, to everyone who reaches it. Firewall the port, and give --http-trusted.";
}
