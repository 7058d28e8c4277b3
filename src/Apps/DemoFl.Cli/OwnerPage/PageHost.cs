using System.Net;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Marketplace;
using DemoFl.Marketplace.Pages;
using DemoFl.Relay.Pages;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Cli.OwnerPage;

/// <summary>Serves the owner's page. Its files are the same for every node, and <see cref="PageRoutes"/> has all data.</summary>
internal static class PageHost
{
    private const int MaxBodyBytes = 16 * 1024;
    private const int SignInsPerSecond = 2;
    private const string Index = "/owner/index.html";

    private static readonly PageFiles[] Files =
    [
        new(typeof(PageHost).Assembly, "owner/"),
        new(typeof(PageFiles).Assembly, "console/"),
        new(typeof(MemberPages).Assembly, "pages/"),
    ];

    /// <summary>Listens until the result is disposed, and tells the owner the address.</summary>
    /// <exception cref="CliException">The port cannot be used.</exception>
    public static async Task<IAsyncDisposable> StartAsync(
        RunningNode node,
        IPEndPoint place,
        FollowedFile<OwnCertificate>? certificate,
        Uri? origin = null
    )
    {
        PortCheck.Require(PageOptions.Flag, place);
        var stewards = new Stewards(node.Host.Owner.State);
        var routes = new PageRoutes(node, new PageSessions(stewards, TimeProvider.System));
        var web = WebHost
            .Listening(place.Address, place.Port, certificate is null ? null : () => certificate.Current, MaxBodyBytes)
            .Build();
        web.Use((HttpContext http, RequestDelegate next) => IsAllowed(http, certificate?.Current, origin) ? next(http) : RejectAsync(http));
        CallRateLimit.Use(web, SignInsPerSecond, http => http.Request.Path == PageRoutes.Session);
        web.Run(http => FileAsync(http) ?? routes.AnswerAsync(http));
        await web.StartAsync();
        Announce(node.Host, AddressOf(new Uri(web.Urls.Single()), certificate?.Current));
        if (stewards.Names is [])
        {
            node.Host.Tell($"Nobody can sign in to the page yet. Run `demofl node steward NAME --state {node.Host.Owner.State}`.");
        }

        return web;
    }

    /// <summary>
    /// Guards against cross-site requests and DNS rebinding. A reverse proxy passes on either its public host name or the page's own.
    /// Forwarded headers are ignored, because any caller can set them.
    /// </summary>
    private static bool IsAllowed(HttpContext http, OwnCertificate? tls, Uri? proxy)
    {
        string origin = http.Request.Headers.Origin.ToString();
        bool isFromProxy = origin == proxy?.GetLeftPart(UriPartial.Authority);
        if (IsOwnHost(http.Request.Host, tls))
        {
            return isFromProxy || PageGuard.IsAllowed(http, IPAddress.Any);
        }

        // Request.Host would decode Punycode.
        string host = new HostString(http.Request.Headers.Host.ToString()).Host;
        return host.Equals(proxy?.Host, StringComparison.OrdinalIgnoreCase) && (isFromProxy || origin is "");
    }

    /// <summary>With TLS, the certificate lists the page's host names.</summary>
    private static bool IsOwnHost(HostString named, OwnCertificate? tls)
    {
        string host = named.Host.Trim('[', ']');
        return tls is null
            ? PageGuard.IsLoopback(host)
            : Uri.CheckHostName(host) != UriHostNameType.Unknown && tls.Certificate.MatchesHostname(host);
    }

    private static Task RejectAsync(HttpContext http) =>
        PageRoutes.RefuseAsync(
            http,
            StatusCodes.Status403Forbidden,
            "Rejected a cross-origin request or an unknown host name. Open the page at localhost, or with TLS at a name in its certificate."
                + " Behind a reverse proxy, start the node with --page-origin."
        );

    private static Task? FileAsync(HttpContext http)
    {
        string path = http.Request.Path == "/" ? Index : http.Request.Path.Value ?? "";
        bool isOtherPage = path != Index && Path.GetExtension(path) == ".html";
        return isOtherPage ? null : Array.Find(Files, files => files.Has(path))?.WriteAsync(http, path);
    }

    /// <summary>With TLS, the listening address may be none that the page answers to.</summary>
    private static string AddressOf(Uri listening, OwnCertificate? tls)
    {
        var names = tls?.Certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        var hosts = names?.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => $"{address}")) ?? [];
        string host = hosts.FirstOrDefault(name => Uri.CheckHostName(name) != UriHostNameType.Unknown, listening.Host);
        return new UriBuilder(listening) { Host = host }.Uri.GetLeftPart(UriPartial.Authority);
    }

    private static void Announce(NodeHost host, string address)
    {
        if (host.Events is { } events)
        {
            events.Write(new NodeLine.Page(address));
        }
        else
        {
            CommandContext.Current.Output.WriteLine($"The owner's page is at {address}");
        }
    }
}
