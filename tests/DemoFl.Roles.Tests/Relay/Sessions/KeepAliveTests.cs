using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Sessions;

/// <summary>Idle streams are normal. Peers that opt in send and receive keep-alives; other peers never see one.</summary>
public sealed class KeepAliveTests : FolderTests, IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = Some.Clock();
    private TestServer _server = null!;

    public async ValueTask InitializeAsync() => _server = await TestServer.StartAsync(Folder.Path, clock: _clock);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        Dispose();
    }

    [Fact]
    public async Task Server_WithNothingToSay_SpeaksUpOnEveryStreamOfANode()
    {
        var alice = await _server.JoinAsync("alice");
        using var link = await alice.LinkAsync();
        using var heartbeat = await HeartbeatAsync(alice);

        for (int i = 0; i < 3; i++)
        {
            var frame = alice.NextAsync();
            var envelope = NextAsync(link);
            var beat = NextAsync(heartbeat);
            await PassSilenceUntilAsync(Task.WhenAll(frame, envelope, beat));
            Assert.Equal((new ServerFrame(), new Envelope(), new Beat()), (await frame, await envelope, await beat));
        }
    }

    [Fact]
    public async Task Node_ThatSaysNothingButThatItIsThere_IsHeardAsBefore()
    {
        var alice = await _server.JoinAsync("alice");
        using var link = await alice.LinkAsync();
        using var heartbeat = await HeartbeatAsync(alice);
        for (int i = 0; i < 3; i++)
        {
            await alice.SayAsync(new NodeFrame());
            await link.RequestStream.WriteAsync(new Envelope());
            await heartbeat.RequestStream.WriteAsync(new BeatAnswered());
        }

        await link.RequestStream.WriteAsync(new Envelope { Peer = Field.Of(alice.Id), Content = ByteString.CopyFrom(1) });
        Assert.Equal(ByteString.CopyFrom(1), (await NextAsync(link)).Content);
        await alice.SayAsync(new NodeMessage.KeysEstablished(new Term(1)));
        await _server.AuditedAsync("out_of_role", "");
        Assert.DoesNotContain(
            "message_refused",
            await File.ReadAllTextAsync(Path.Combine(Folder.Path, "audit.jsonl")),
            StringComparison.Ordinal
        );
    }

    /// <summary>
    /// A stream skips its keep-alive while it is being opened or written to, and the other end cannot see when that is over. So the
    /// silence is repeated if the keep-alives stay away.
    /// </summary>
    private async Task PassSilenceUntilAsync(Task keptAlive)
    {
        for (int silence = 0; silence < 3 && !keptAlive.IsCompleted; silence++)
        {
            Pass(KeepAlives.LongestSilence);
            await ChangeSignal.EndsWithinAsync(keptAlive, TimeSpan.FromSeconds(15));
        }

        await keptAlive;
    }

    /// <summary>Advances the clock one second at a time.</summary>
    private void Pass(TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += TimeSpan.FromSeconds(1))
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private async Task<AsyncDuplexStreamingCall<BeatAnswered, Beat>> HeartbeatAsync(ScriptedNode node)
    {
        var call = new V1.Coordinator.CoordinatorClient(_server.Connect()).Heartbeat(node.Call);
        await call.ResponseHeadersAsync;
        return call;
    }

    private static async Task<TResponse> NextAsync<TRequest, TResponse>(AsyncDuplexStreamingCall<TRequest, TResponse> call) =>
        await call.ResponseStream.MoveNext(CancellationToken.None)
            ? call.ResponseStream.Current
            : throw new InvalidOperationException("The stream has ended.");
}
