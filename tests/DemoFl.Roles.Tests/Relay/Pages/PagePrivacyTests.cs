using System.Net;
using DemoFl.Relay.Pages;

namespace DemoFl.Relay.Tests.Pages;

public sealed class PagePrivacyTests : FolderTests
{
    private const string Token = "a token of thirty-two characters";
    private const string Reason = "stage has 3 rows";

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    [InlineData(false, false, true)]
    public async Task Console_AfterARefusal_ShowsItsReasonOnlyLocallyOrWithAToken(bool isRemote, bool hasToken, bool shows)
    {
        var job = Some.Job(Some.Rules(nodes: 1) with { MaxConsecutiveAborts = 1 });
        await using var server = await TestServer.StartAsync(Folder.Path, job, s => s with { HttpPort = 0, AdminToken = new(Token) });
        var node = await server.JoinAsync("alice");
        await node.ExpectAsync(frame => frame.Head);
        await node.SayAsync(new NodeMessage.Declined(new Round(1), Reason));
        await server.FinishAsync(succeeded: false);
        using var client = new ConsoleClient(server.Server.Pages!);
        client.Http.DefaultRequestHeaders.Host = isRemote ? "fl.example.org" : null;
        client.Http.DefaultRequestHeaders.Authorization = hasToken ? new("Bearer", Token) : null;

        await client.WatchAsync();
        string frame = $"{await client.WhenAsync(f => f.GetProperty("run").TryGetProperty("outcome", out _))}";

        Assert.Equal(shows, frame.Contains(Reason, StringComparison.Ordinal));
        foreach (string route in (string[])["/", "/status.json", "/metrics", "/console.json"])
        {
            string page = await client.Http.GetStringAsync(new Uri(route, UriKind.Relative));
            Assert.Equal(shows && route == "/console.json", page.Contains(Reason, StringComparison.Ordinal));
        }
    }

    [Fact]
    public void AnonymousFrame_ReasonInEveryField_HasNone()
    {
        var frame = new ConsoleFrame(
            "",
            Whole: true,
            Now: 0,
            new RunFacts("", "", "", "", 0, 0, 0, 0, 0, null, false, false, new OutcomeFacts(false, Reason)),
            Load: null,
            [new NodeRow("", "alice", Present: true, Why: Reason)],
            [new RoundRow(1, "aborted", "", 1, [], []) { Reason = Reason }],
            [new LogRow(1, 0, "bad", Reason)]
        )
        {
            Jobs = [new JobRow(1, "", null, "failed", 0, 0, 0, 0, Reason)],
        };

        string json = System.Text.Json.JsonSerializer.Serialize(AnonymousFrame.Of(frame), ConsoleJson.Default.ConsoleFrame);

        Assert.DoesNotContain(Reason, json, StringComparison.Ordinal);
    }

    /// <summary>Browsers and probes have no client certificate.</summary>
    [Fact]
    public async Task Pages_WithHttpTls_UseTheServersCertificateAndAskForNone()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, change: s =>
            s with
            {
                HttpPort = 0,
                HttpTls = true,
                Chain = new(TestTls.Certificate),
                ClientKeys = new PinnedKeys([]),
            }
        );
        using var handler = TestTls.Handler();
        using var client = new HttpClient(handler);

        using var answer = await client.GetAsync(new Uri(server.Server.Pages!, "healthz"));

        Assert.Equal(("https", HttpStatusCode.OK), (server.Server.Pages!.Scheme, answer.StatusCode));
    }
}
