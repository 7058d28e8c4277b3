using DemoFl.Consent;
using DemoFl.Node.Tests.Owner;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Node.Tests.Connections;

/// <summary>Keep-alives of a node whose server is idle, as during local training.</summary>
public sealed class KeepAliveTests : IDisposable
{
    private const string Alice = "alice";

    private readonly FakeTimeProvider _clock = new();
    private readonly LogBook _log = new(LogLevel.Debug);
    private readonly RecordPlace _place = new();

    public void Dispose()
    {
        _log.Dispose();
        _place.Dispose();
    }

    [Fact]
    public async Task Node_WithNothingToSay_SpeaksUpOnEveryStreamAndRecordsIt()
    {
        await using var server = await ScriptedServer.StartAsync();
        using var folder = OwnerFolder.Take(_place.Keys, Alice);
        using (var record = OwnerRecord.Open(folder, Alice, _clock))
        {
            await using var alice = Join(server, record);
            await AnsweredAsync(server, 1);
            var frame = server.Heard.WhenAsync<NodeFrame>(f => f.IsKeepAlive());
            var envelope = server.Heard.WhenAsync<Envelope>(e => e.IsKeepAlive());
            var answer = server.Heard.WhenAsync<BeatAnswered>(b => b.IsKeepAlive());
            await PassSilenceUntilAsync(Task.WhenAll(frame, envelope, answer));
            await FlushStreamsAsync(server);
            await FinishAsync(server, alice);
        }

        var lines = _place.LinesOf(Alice);
        Assert.Equal(server.Heard.All.Count, lines.Sum(l => l.Count("messages")));
        Assert.Equal(["start", "join", "joined", "finished"], lines.Select(l => l.Event).Where(e => e != "sent"));
    }

    [Fact]
    public async Task Server_ThatSaysNothingButThatItIsThere_ChangesNothing()
    {
        await using var server = await ScriptedServer.StartAsync();
        await using var alice = Join(server);
        for (int i = 0; i < 3; i++)
        {
            server.Frames.Writer.TryWrite(new ServerFrame());
            server.Envelopes.Writer.TryWrite(new Envelope());
            server.Beats.Writer.TryWrite(new Beat());
        }

        await AnsweredAsync(server, 1);
        await FinishAsync(server, alice);

        Assert.DoesNotContain(server.Heard.All, m => m.CalculateSize() == 0);
        Assert.DoesNotContain(_log.Lines.All, l => l.Level >= LogLevel.Warning);
    }

    private Member Join(ScriptedServer server, OwnerRecord? record = null) =>
        new(
            new NodeOptions
            {
                Server = server.Address,
                Name = Alice,
                Key = IdentityKey.Create(),
                Trust = new FirstUseTrust(),
                Trainer = StubTrainer.Moving((_, _) => 0, 1),
                Incarnation = Member.NewIncarnation(),
                Peers = [Some.Node(1)],
                Record = record,
            },
            _log,
            _clock
        );

    /// <summary>Waits until the node's loop has processed all earlier input.</summary>
    private static async Task AnsweredAsync(ScriptedServer server, ulong number)
    {
        server.Beats.Writer.TryWrite(new Beat { Number = number });
        await server.Heard.WhenAsync<BeatAnswered>(b => b.Number == number);
    }

    /// <summary>Triggers a reply on each stream as a barrier: earlier messages arrive before it.</summary>
    private static async Task FlushStreamsAsync(ScriptedServer server)
    {
        server.Frames.Writer.TryWrite(
            new ServerFrame
            {
                ElectionOpened = new ElectionOpened
                {
                    Term = 1,
                    Seats = 1,
                    ByVotes = true,
                },
            }
        );
        await server.Heard.WhenAsync<NodeFrame>(f => f.Voted is not null);
        await server.Heard.WhenAsync<Envelope>(e => !e.IsKeepAlive());
        await AnsweredAsync(server, 2);
    }

    private static async Task FinishAsync(ScriptedServer server, Member node)
    {
        server.Frames.Writer.TryWrite(
            new ServerFrame
            {
                RunFinished = new RunFinished { Succeeded = true, Reason = "done" },
            }
        );
        Assert.Equal((true, "done"), await node.Completion.WaitAsync(Timeouts.Hang));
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

    private void Pass(TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += TimeSpan.FromSeconds(1))
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
