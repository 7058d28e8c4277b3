using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;
using DemoFl.Node.Connections;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl health</c>: a server's health in one exit code, for probes that run a program.</summary>
internal sealed class HealthCommand
{
    private readonly Option<Uri[]> _servers = SharedOptions.Servers(required: false);
    private readonly Option<ServerProxy> _proxy = SharedOptions.Proxy();
    private readonly Option<string> _service = new("--service")
    {
        Description = "Health service to query: ready checks that nodes can join. Default: check liveness.", DefaultValueFactory = _ => "",
    };

    private readonly Option<FileInfo?> _tlsAuthority = new("--tls-ca") { Description = "CA certificate (PEM) for verifying the server's TLS certificate." };

    private readonly TlsOptions _tls = new("Client certificate (PEM), for a server that requires mutual TLS.");
    private readonly Option<bool> _json = Facts.JsonOption();

    private HealthCommand() => _service.AcceptOnlyFromAmong("ready");

    public static Command Create() => new HealthCommand().Build();

    private Command Build()
    {
        var command = new Command("health", """
            Probe a server's liveness or readiness. Exit code 0: healthy; 1: unhealthy, or no answer within 5 s.
            Of several servers, one healthy server suffices.

            Examples:
              demofl health --server http://127.0.0.1:7070
              demofl health --server https://fl.example:7070 --tls-ca ca.crt --service ready
            """) { new ProfileOption(), _servers, _proxy, _service, _tlsAuthority, _json };
        _tls.AddTo(command);
        command.SetAction((parsed, cancellation) => RunAsync(parsed, cancellation));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var authority = parsed.GetValue(_tlsAuthority) is { } file ? PemFiles.LoadCertificates(file.FullName) : null;
        using var own = _tls.Files(parsed)?.LoadChain();
        var probes = Array.ConvertAll(parsed.GetValue(_servers)!, async server =>
        {
            using var connection = new ServerConnection(server, null)
            {
                Authorities = authority, Own = own, Proxy = parsed.GetValue(_proxy)!,
            };
            return await ServerContact.IsServingAsync(connection, server, parsed.GetValue(_service)!, cancellation);
        });
        try
        {
            await ((Task)Task.WhenAll(probes)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool serving = probes.Any(probe => probe is { IsCompletedSuccessfully: true, Result: true }) || await probes[0];
            Facts.Write(parsed, _json, new JsonObject { ["healthy"] = serving }, output => output.WriteLine(serving ? "yes" : "no"));
            var failed = parsed.GetValue(_servers)!.Where((_, i) => probes[i] is not { IsCompletedSuccessfully: true, Result: true });
            foreach (string name in serving ? failed.Select(server => server.Authority) : [])
            {
                DiagnosticSink.Report(ServerCodes.Unhealthy.Of(name, $"{name} is not healthy; another server is."));
            }

            return serving ? ExitCode.Success : ExitCode.Failed;
        }
        catch (CliException e)
        {
            Facts.Write(parsed, _json, new JsonObject { ["healthy"] = false, ["problem"] = e.Message }, _ => { });

            // One code for every failure: what probes do with others differs.
            throw new CliException(e.Message, ExitCode.Failed, e);
        }
    }
}
