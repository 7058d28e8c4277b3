using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl roster</c>: signs a version of a federation's roster, and gives it to the servers.</summary>
internal sealed class RosterCommand
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly Argument<string> _rosterPath = new PathArgument<string>("FILE") { Description = "The signed roster." };
    private readonly Option<Uri[]> _servers = SharedOptions.Servers(required: false);
    private readonly Option<ServerProxy> _proxy = SharedOptions.Proxy();
    private readonly Option<FileInfo?> _authority = new("--tls-ca")
    {
        Description = "CA certificate (PEM) for verifying the server's TLS certificate.",
    };
    private readonly TlsOptions _tls = new("Client certificate (PEM), for a server that requires mutual TLS.");
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new RosterCommand().Build();

    private Command Build()
    {
        const string About = "Give a signed roster to the servers: those of --server, or else those that it lists. It needs no token.";
        var publish = new Command("publish", About) { _rosterPath, _servers, _proxy, _authority, _json };
        _tls.AddTo(publish);
        publish.SetAction(RunAsync);
        return new Command(
            "roster",
            """
            Sign and publish versions of a federation's roster. Servers relay a published version to each other and to all nodes.

            Examples:
              demofl roster sign members.txt --federation cardio --key organiser.key --out roster.txt
              demofl roster publish roster.txt --tls-ca ca.crt
            """
        )
        {
            RosterSign.Create(),
            publish,
        };
    }

    /// <summary>Gives a roster to all servers at once. Returns each one's failure, or null.</summary>
    /// <exception cref="CliException">No server has taken it.</exception>
    public static async Task<string?[]> PublishAsync(
        SignedRoster roster,
        IEnumerable<Uri> servers,
        Func<Uri, ServerConnection> connect,
        CancellationToken cancellation
    )
    {
        var failures = await Task.WhenAll(servers.Select(url => FailureAsync(roster, connect(url), cancellation)));
        bool isTaken = failures.Any(failure => failure is null);
        if (failures.Length > 0 && !isTaken)
        {
            // A server's refusal says more than that another one is unreachable.
            throw failures.OrderBy(failure => failure!.ExitCode == ExitCode.Unreachable).First()!;
        }

        return Array.ConvertAll(failures, failure => failure?.Message);
    }

    private async Task RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var roster = SignedRoster.Load(parsed.GetRequiredValue(_rosterPath));
        bool usesListed = roster.Content.Servers.Count > 0 && parsed.GetResult(_servers) is null or { Implicit: true };
        var urls = usesListed ? [.. roster.Content.Servers.Select(server => server.Url)] : parsed.GetValue(_servers)!;
        var authority = parsed.GetValue(_authority) is { } file ? PemFiles.LoadCertificates(file.FullName) : null;
        using var own = _tls.Files(parsed)?.LoadChain();
        string?[] failures = await PublishAsync(roster, urls, Connect, cancellation);
        var rows = urls.Zip(failures, (url, failure) => (JsonNode)new JsonObject { ["url"] = url.OriginalString, ["failure"] = failure });
        var facts = new JsonObject { ["version"] = roster.Version, ["servers"] = new JsonArray([.. rows]) };
        Facts.Write(parsed, _json, facts, output =>
        {
            foreach (var (url, failure) in urls.Zip(failures))
            {
                output.WriteLine(TextTable.Printable(failure ?? $"{url.OriginalString} has {roster}."));
            }

            if (failures.Any(failure => failure is not null))
            {
                output.WriteLine("A server of the same cluster gets this version from the others when it is back.");
            }
        });

        ServerConnection Connect(Uri url) =>
            new(url, tlsAuthority: null)
            {
                Authorities = authority,
                Own = own,
                Proxy = parsed.GetValue(_proxy)!,
            };
    }

    private static async Task<CliException?> FailureAsync(SignedRoster roster, ServerConnection server, CancellationToken cancellation)
    {
        using var connection = server;
        try
        {
            var client = new Rosters.RostersClient(new GuardedInvoker(server.Control));
            var call = new CallOptions(deadline: DateTime.UtcNow + Patience, cancellationToken: cancellation);
            await client.PublishAsync(new RosterPublication { Roster = roster.Text }, call);
            return null;
        }
        catch (RpcException e)
        {
            cancellation.ThrowIfCancellationRequested();
            return e.StatusCode is StatusCode.InvalidArgument or StatusCode.ResourceExhausted
                ? new CliException($"{server.Address} refuses the roster. {TextTable.Printable(e.Status.Detail)}", ExitCode.Refused, e)
                : ServerContact.Explained(e, server.Address, server);
        }
    }
}
