using DemoFl.Relay.Access;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Hosting;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Tests.Hosting;

/// <summary>The ordinary events of a cluster are no warnings.</summary>
public sealed class ExpectedEventTests : FolderTests
{
    [Theory]
    [InlineData("announced", LogLevel.Information)]
    [InlineData("unknown", LogLevel.Warning)]
    public async Task Call_WithAnUncommittedToken_IsAuditedAndWarnsUnlessAServerAnnouncedIt(string token, LogLevel level)
    {
        using var key = IdentityKey.Create();
        using var log = new LogBook(LogLevel.Information);
        await using var listener = await StartAsync(key, log, TimeProvider.System);
        listener.Tokens.IsAnnounced = TokenRules.HashOf("announced").Equals;
        using var channel = GrpcChannel.ForAddress(listener.Address);
        using var call = new AccessTokens.AccessTokensClient(channel).ListAsync(new(), JobCalls.Headers(token));

        Assert.Equal(StatusCode.Unauthenticated, (await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync)).StatusCode);
        var line = await log.Lines.WhenAsync<LogLine>(line => line.Text.Contains("(MessageRefused)", StringComparison.Ordinal));
        Assert.Equal(level, line.Level);
        Assert.Contains("message_refused", AuditReader.Text(Folder["audit.jsonl"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Readiness_BehindTheOthers_WarnsOnlyAtTheSecondLookInARow()
    {
        using var key = IdentityKey.Create();
        using var log = new LogBook(LogLevel.Warning);
        var clock = Some.Clock();
        await using var listener = await StartAsync(key, log, clock);
        string? objection = null;
        listener.Readiness.Ask(() => objection);

        foreach (string? next in new[] { "brief", null, "first", "second", "third" })
        {
            objection = next;
            clock.Advance(Readiness.ServersInterval);
            Assert.Equal(next is null, listener.Readiness.IsReady);
        }

        Assert.StartsWith("Not ready: second", Assert.Single(log.Lines.All).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Readiness_CertificateExpiresWhileBehindTheOthers_WarnsOnce()
    {
        using var key = IdentityKey.Create();
        using var log = new LogBook(LogLevel.Warning);
        var clock = Some.Clock();
        await using var listener = await StartAsync(key, log, clock);
        listener.Readiness.Ask(() => "behind");
        listener.Readiness.CertificateEnds = () => DateTimeOffset.MinValue;

        listener.Readiness.Look();
        listener.Readiness.Look();

        Assert.Contains("certificate has expired", Assert.Single(log.Lines.All).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("absent absent absent absent absent absent", "absent.")]
    [InlineData("absent copying absent absent copying copying", "copying.")]
    [InlineData("absent absent absent absent - copying copying", "")]
    public void Advice_MembershipChange_WarnsAfterFiveMinutes(string stepByMinute, string warned)
    {
        var clock = Some.Clock();
        List<(LogLevel Level, string Text)> lines = [];
        var advice = new AdviceLog(clock, text => lines.Add((LogLevel.Information, text)), d => lines.Add((LogLevel.Warning, d.Text)));

        foreach (string step in stepByMinute.Split(' '))
        {
            clock.Advance(TimeSpan.FromMinutes(1));
            advice.Update(problem: null, step == "-" ? null : step);
        }

        Assert.Equal((LogLevel.Information, "absent"), lines[0]);
        Assert.Equal(warned, string.Join(' ', lines.Where(line => line.Level == LogLevel.Warning).Select(line => line.Text)));
    }

    private Task<Listener> StartAsync(IdentityKey key, LogBook log, TimeProvider clock) =>
        Listener.StartAsync(TestServer.Settings(Folder.Path, key), Folder["audit.jsonl"], log.Configure, clock);
}
