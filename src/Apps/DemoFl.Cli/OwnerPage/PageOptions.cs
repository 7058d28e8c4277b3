using System.CommandLine;
using System.Net;
using DemoFl.Cli.Commands;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;

namespace DemoFl.Cli.OwnerPage;

/// <summary><c>--page</c>, <c>--page-origin</c>, <c>--page-tls-cert</c> and <c>--page-tls-key</c>.</summary>
internal sealed class PageOptions
{
    public const string Flag = "--page";

    private readonly Option<IPEndPoint?> _place = MetricsOption.Port(
        Flag,
        "Port of the owner's page, where stewards (see `demofl node steward`) decide requests.",
        example: 7080
    );

    private readonly Option<string?> _origin = new("--page-origin")
    {
        Description = "Public origin of a reverse proxy in front of the owner's page, such as https://demofl.hospital.example.",
        HelpName = "URL",
    };

    private readonly Option<FileInfo?> _certificate = new("--page-tls-cert")
    {
        Description = "TLS certificate (PEM) of the owner's page, required beyond loopback. The page answers only to its host names.",
    };

    private readonly Option<FileInfo?> _key = new("--page-tls-key")
    {
        Description = "Private key (PEM) for --page-tls-cert. Default: read from the certificate file.",
    };

    public void AddTo(Command command) => Array.ForEach<Option>([_place, _origin, _certificate, _key], command.Options.Add);

    /// <summary>The function that starts the page; null if the owner has not enabled it.</summary>
    /// <exception cref="CliException">The options do not fit together.</exception>
    public Func<RunningNode, Task<IAsyncDisposable>>? Read(ParseResult parsed)
    {
        var place = parsed.GetValue(_place);
        string? path = parsed.GetValue(_certificate)?.FullName;
        string? key = parsed.GetValue(_key)?.FullName ?? path;
        if (key is not null && (place is null || path is null))
        {
            throw new CliException("TLS for the owner's page needs both --page and --page-tls-cert. Add the missing option.");
        }

        var origin = parsed.GetValue(_origin) is { } text ? OriginOf(text) : null;
        if (place is null)
        {
            return origin is null ? null : throw new CliException("--page-origin needs the owner's page. Add --page with a port.");
        }

        if (path is null && !IPAddress.IsLoopback(place.Address))
        {
            throw new CliException($"--page {place} is open to other machines, so it needs TLS. Add --page-tls-cert, or give only a port.");
        }

        var certificate = path is null ? null : new FollowedFile<OwnCertificate>(path, Load, FileWarnings.For(path));
        return node => PageHost.StartAsync(node, place, certificate, origin);

        OwnCertificate Load(string file) => PemFiles.LoadOwnCertificate(file, key!);
    }

    /// <summary>The origin as a browser sends it, with an international host name in Punycode.</summary>
    private static Uri OriginOf(string text)
    {
        bool isBare = Uri.TryCreate(text, UriKind.Absolute, out var origin) && origin is { PathAndQuery: "/", UserInfo: "", Fragment: "" };
        if (!isBare || origin is not ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true }))
        {
            throw new CliException("--page-origin is not an HTTPS origin. Give https://HOST or https://HOST:PORT, without a path.");
        }

        return new UriBuilder(origin) { Host = origin.IdnHost }.Uri;
    }
}
