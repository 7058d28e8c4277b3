using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using DemoFl.Identity;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Peers;
using DemoFl.Relay.Tests.Hostile;

namespace DemoFl.Relay.Tests.Pages;

public sealed partial class ConsolePageTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Root_ForABrowser_IsThePageAndForOthersText()
    {
        await using var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        Assert.StartsWith("phase     Gathering", await client.Http.GetStringAsync("/"), StringComparison.Ordinal);
        client.Http.DefaultRequestHeaders.Add("Accept", "text/html,application/xhtml+xml,*/*;q=0.8");
        using var page = await client.Http.GetAsync("/");
        Assert.Equal("text/html", page.Content.Headers.ContentType!.MediaType);
        Assert.Contains("default-src 'none'", page.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
    }

    /// <summary>The page works without a network: whatever it names is the server's own, and is there.</summary>
    [Fact]
    public async Task Page_NamesFiles_ThatTheServerHas()
    {
        await using var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        var wanted = new Queue<string>(["/console/index.html"]);
        var seen = new HashSet<string>(wanted);
        while (wanted.TryDequeue(out string? path))
        {
            string text = await client.Http.GetStringAsync(path);
            Assert.DoesNotContain("//", text.Replace("http://www.w3.org/2000/svg", "", StringComparison.Ordinal).Replace("// ", "", StringComparison.Ordinal), StringComparison.Ordinal);
            foreach (Match named in Reference().Matches(text))
            {
                string file = "/console/" + Path.GetFileName(named.Groups["file"].Value);
                if (seen.Add(file))
                {
                    wanted.Enqueue(file);
                }
            }
        }

        Assert.Contains("/console/map.js", seen);
        Assert.Equal(typeof(ServerSettings).Assembly.GetManifestResourceNames().Length, seen.Count);
    }

    [Fact]
    public async Task Events_AsNodesJoin_TellWhatHasChanged()
    {
        await using var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        await client.WatchAsync();
        var first = (await client.NextAsync())!.Value;
        Assert.True(first.GetProperty("whole").GetBoolean());
        Assert.Equal("Gathering", first.GetProperty("run").GetProperty("phase").GetString());

        await server.JoinAsync("alice");
        var joined = await client.WhenAsync(f => f.GetProperty("nodes").GetArrayLength() > 0);
        Assert.False(joined.GetProperty("whole").GetBoolean());
        Assert.Equal("alice", joined.GetProperty("nodes")[0].GetProperty("name").GetString());

        // Who comes back with a cursor gets what came after it, and with a strange one everything.
        using var again = new ConsoleClient(server.Server.Pages!);
        await again.WatchAsync(joined.GetProperty("cursor").GetString());
        Assert.Equal(0, (await again.NextAsync())!.Value.GetProperty("nodes").GetArrayLength());
        using var stranger = new ConsoleClient(server.Server.Pages!);
        await stranger.WatchAsync("0123abcd.0.1");
        Assert.Equal(1, (await stranger.NextAsync())!.Value.GetProperty("nodes").GetArrayLength());
    }

    /// <summary>An institution that does not coordinate.</summary>
    [Fact]
    public async Task Console_WhereNoRunIsCoordinated_HasNone()
    {
        using var key = IdentityKey.Create();
        await using var listener = await Listener.StartAsync(
            TestServer.Settings(_folder.Path, key) with { HttpPort = 0 }, _folder.File("audit.jsonl"), _ => { }, TimeProvider.System);
        using var client = new ConsoleClient(listener.Pages!);
        await client.WatchAsync();
        var frame = (await client.NextAsync())!.Value;
        Assert.True(frame.GetProperty("whole").GetBoolean());
        Assert.False(frame.TryGetProperty("run", out _));
    }

    [Fact]
    public async Task Events_WhenTheServerStops_EndWithTheLastOfIt()
    {
        var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        await client.WatchAsync();
        server.Server.Stop();
        await server.FinishAsync(false);
        var stopping = server.DisposeAsync();
        var last = await client.WhenAsync(f => f.GetProperty("run").TryGetProperty("outcome", out _));
        Assert.Equal("stopped on request", last.GetProperty("run").GetProperty("outcome").GetProperty("reason").GetString());
        while (await client.NextAsync() is not null)
        {
        }

        await stopping;
    }

    [Fact]
    public async Task Events_BeyondTheirLimit_AreRefusedAndTheOtherPagesAreNot()
    {
        await using var server = await StartAsync(new HostLimits { MaxWatchers = 1 });
        using var first = new ConsoleClient(server.Server.Pages!);
        await first.WatchAsync();
        using var second = new ConsoleClient(server.Server.Pages!);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await second.Http.GetAsync("/console/events")).StatusCode);
        using var everything = JsonDocument.Parse(await second.Http.GetStringAsync("/console.json"));
        Assert.True(everything.RootElement.GetProperty("whole").GetBoolean());
        Assert.Equal("ok\n", await second.Http.GetStringAsync("/healthz"));
    }

    [Fact]
    public async Task Events_AsTheFirstRequestOfAConnection_OutliveTheDeadlineForOne()
    {
        var clock = Some.Clock();
        await using var server = await StartAsync(clock: clock);
        await using var connection = await RawConnection.ConnectAsync(server.Server.Pages!, reads: false);
        await connection.SayAsync("GET /console/events HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray());
        using var text = new StreamReader(connection.Bytes);
        await UntilAsync(text, "data: ");
        clock.Advance(new HostLimits().JoinDeadline);
        await UntilAsync(text, "data: ");
        clock.Advance(new HostLimits().ClosePatience);
        await UntilAsync(text, "data: ");
    }

    private static async Task UntilAsync(StreamReader text, string wanted)
    {
        using var patience = new CancellationTokenSource(TestServer.Patience);
        string? line;
        do
        {
            line = await text.ReadLineAsync(patience.Token);
            Assert.NotNull(line);
        }
        while (!line.StartsWith(wanted, StringComparison.Ordinal));
    }

    private Task<TestServer> StartAsync(HostLimits? limits = null, TimeProvider? clock = null) =>
        TestServer.StartAsync(_folder.Path, change: s => s with { HttpPort = 0, Limits = limits ?? new HostLimits() }, clock: clock);

    [GeneratedRegex("""(src|href)="(?<file>console/[^"]+)"|from '\./(?<file>[^']+)'""", RegexOptions.ExplicitCapture)]
    private static partial Regex Reference();
}
