using System.Security.Cryptography.X509Certificates;
using System.Text;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Sites;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>A node that stays starts behind a gateway that fails.</summary>
[Slow]
public sealed class GatewayFaultTests : FolderTests
{
    private static readonly int[] Statuses = [200, 403, 404, 413, 502, 503];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Node_AfterDrawnFaultsOfItsGateway_StandsByAtTheServer(bool hasTls)
    {
        using var authority = FederationAuthority.CreateAuthority("x", TimeSpan.FromDays(90), DateTimeOffset.UtcNow);
        using var certificate = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromDays(9), DateTimeOffset.UtcNow);
        await using var federation = await SignTables.StartAsync(Folder, certificate: hasTls ? certificate : null);
        await using var pages = await StartPagesAsync(hasTls ? certificate : null);
        await using var http1 = await ForeignServer.StartAsync(502, certificate);
        Uri[] strangers = hasTls ? [new(pages.Urls.Single()), new(http1.Urls.Single())] : [new(pages.Urls.Single())];

        var parallel = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForAsync(0, Effort.Of(8, 100), parallel, async (seed, _) =>
        {
            var faults = Draw(new Random(hasTls ? seed : 1000 + seed), federation.Address, strangers);
            await using var gateway = new FaultyGateway(federation.Address, faults);
            string name = $"node-{seed}";
            using var log = new LogBook(LogLevel.Information);
            bool HasArrived() => federation.Current.Presence.All.Any(node => node.Name == name);
            var failure = await Record.ExceptionAsync(() => RunAsync(name, gateway.Address, authority, HasArrived, log));
            string[] account = [.. faults.Select(fault => fault.Name), .. log.Lines.All.Select(line => line.Text).Distinct().Take(9)];
            Assert.True(failure is null, $"Seed {seed}:\n{string.Join('\n', account)}\n{failure}");
        });
    }

    [Theory]
    [InlineData("https", "was issued by the CA 'x'")]
    [InlineData("http", "use https://")]
    public async Task Node_WhoseOwnSettingsAreWrong_EndsWithTheCause(string scheme, string cause)
    {
        using var authority = FederationAuthority.CreateAuthority("x", TimeSpan.FromDays(90), DateTimeOffset.UtcNow);
        using var other = FederationAuthority.CreateAuthority("y", TimeSpan.FromDays(90), DateTimeOffset.UtcNow);
        using var certificate = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromDays(9), DateTimeOffset.UtcNow);
        await using var federation = await SignTables.StartAsync(Folder, certificate: certificate);
        var address = new Uri($"{scheme}://127.0.0.1:{federation.Address.Port}");

        var refusal = await Assert.ThrowsAsync<CliException>(() => RunAsync("alice", address, other, hasArrived: () => false));

        Assert.Equal(ExitCode.Refused, refusal.ExitCode);
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>One to three faults. Each lasts for up to four connections, as many as a node makes before it decides.</summary>
    private static GatewayFault[] Draw(Random random, Uri server, Uri[] strangers)
    {
        List<GatewayFault> faults = [];
        for (int left = random.Next(1, 4); left > 0; left--)
        {
            int status = Statuses[random.Next(Statuses.Length)];
            int bytes = random.Next(1, server.Scheme == "https" ? 2500 : 500);
            var fault = random.Next(8) switch
            {
                0 => new GatewayFault("close"),
                1 => new GatewayFault("close after reading") { Answer = [] },
                2 or 3 => new GatewayFault($"plain page {status}")
                {
                    Answer = Encoding.ASCII.GetBytes($"HTTP/1.1 {status} Sorry\r\nConnection: close\r\n\r\nDown for maintenance.\n"),
                },
                4 => new GatewayFault("TLS alert") { Answer = [0x15, 3, 3, 0, 2, 2, 80] },
                5 => new GatewayFault("web server") { Target = strangers[random.Next(strangers.Length)] },
                _ => new GatewayFault($"cut after {bytes} bytes") { Target = server, Bytes = bytes },
            };
            faults.AddRange(Enumerable.Repeat(fault with { Resets = random.Next(4) == 0 }, random.Next(1, 5)));
        }

        return [.. faults];
    }

    /// <summary>A web server with HTTP/2, whose error pages have each status in turn.</summary>
    private static Task<WebApplication> StartPagesAsync(X509Certificate2? certificate)
    {
        int requests = 0;
        return LocalWeb.StartAsync(
            web => web.Run(AnswerAsync),
            listen: port => _ = certificate is null ? port : port.UseHttps(certificate)
        );

        Task AnswerAsync(HttpContext http)
        {
            http.Response.StatusCode = Statuses[Interlocked.Increment(ref requests) % Statuses.Length];
            http.Response.ContentType = "text/html";
            return http.Response.WriteAsync("Down for maintenance.");
        }
    }

    /// <summary>Runs a node until it has arrived. Throws if it ends before.</summary>
    private async Task RunAsync(string name, Uri server, X509Certificate2 authority, Func<bool> hasArrived, LogBook? log = null)
    {
        using var stop = new CancellationTokenSource();
        using var owner = new DataOwner(policy: null, Folder[name]);
        var data = DataSettings.Empty.WithNamed([$"trial={Folder.Write($"{name}.csv", "x,ill\n1,no\n")}"], []);
        var host = new NodeHost([server], name, owner, data, new FirstUseTrust(), Observer: null!)
        {
            Stays = true,
            KeepsBook = false,
            TlsAuthority = new ServerTrust([authority]),
            Messages = TextWriter.Null,
            ExportsTelemetry = false,
        };
        using var logging = LoggerFactory.Create(builder => log?.Configure(builder));
        Task node = host.RunAsync(logging, stop.Token);
        try
        {
            await Polling.UntilAsync(() => node.IsCompleted || hasArrived());
            if (node.IsCompleted)
            {
                await node;
                Assert.Fail("The node has ended.");
            }
        }
        finally
        {
            await stop.CancelAsync();
            await node.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
