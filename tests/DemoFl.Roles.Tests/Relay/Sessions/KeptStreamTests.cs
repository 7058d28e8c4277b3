using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Sessions;

/// <summary>Timing of keep-alives on idle streams.</summary>
public sealed class KeptStreamTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _clock = Some.Clock();
    private readonly KeepAlives _keepAlives;
    private readonly List<Beat> _said = [];

    public KeptStreamTests() => _keepAlives = new KeepAlives(_clock);

    public void Dispose() => _keepAlives.Dispose();

    /// <summary>Holds for any write times and any keep-alive offset of the stream.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Stream_OfAWriterWhoSpeaksNowAndThen_IsNeverSilentForLongerThanPromised(int seed)
    {
        var random = new Random(seed);
        var lines = Enumerable.Range(0, 20).Select(_ => new Line(_clock)).ToArray();
        var streams = lines.Select(Keep).ToArray();
        for (int i = 0; i < 4 * 600; i++)
        {
            _clock.Advance(Second / 4);
            int speaker = random.Next(10 * streams.Length);
            if (speaker < streams.Length)
            {
                await streams[speaker].WriteAsync(new Beat { Number = 1 });
            }
        }

        Assert.Equal(TimeSpan.FromSeconds(8), KeepAlives.LongestSilence);
        Assert.All(lines, l => Assert.InRange(l.LongestSilence, TimeSpan.Zero, KeepAlives.LongestSilence));
        Assert.Equal(lines.Sum(l => l.Heard.Count(m => m.IsKeepAlive())), _said.Count);
    }

    [Fact]
    public async Task Stream_OfAWriterWhoSpeaksEverySecond_HasNothingElse()
    {
        var line = new Line(_clock);
        var stream = Keep(line);
        for (int i = 0; i < 60; i++)
        {
            await stream.WriteAsync(new Beat { Number = 1 });
            _clock.Advance(Second);
        }

        Assert.Equal(60, line.Heard.Count);
    }

    /// <summary>Keep-alives are staggered, even for streams that were all last written at the same moment.</summary>
    [Fact]
    public void Streams_ThatBeganTogether_SpeakInTurns()
    {
        var lines = Enumerable.Range(0, 600).Select(_ => new Line(_clock)).ToArray();
        var streams = lines.Select(Keep).ToArray();
        for (int i = 0; i < 30; i++)
        {
            int before = _said.Count;
            _clock.Advance(Second);
            Assert.InRange(_said.Count - before, 0, streams.Length / 6);
        }

        Assert.All(lines, l => Assert.InRange(l.Heard.Count, 4, 5));
    }

    /// <summary>A gRPC stream rejects concurrent writes.</summary>
    [Fact]
    public async Task Write_WhileSomethingIsSaidForTheWriter_WaitsForItsTurn()
    {
        var line = new Line(_clock) { Taken = new TaskCompletionSource() };
        var stream = Keep(line);
        Pass(KeepAlives.LongestSilence);
        Assert.Single(line.Heard);
        var writing = stream.WriteAsync(new Beat { Number = 1 });
        Pass(KeepAlives.LongestSilence);
        Assert.Single(line.Heard);

        line.Taken.SetResult();
        await writing;
        Assert.Equal([0UL, 1], line.Heard.Select(b => b.Number));
    }

    [Fact]
    public async Task Stream_ThatIsOver_HasNothingMore()
    {
        var disposed = new Line(_clock);
        var broken = new Line(_clock) { Taken = new TaskCompletionSource() };
        await Keep(disposed).DisposeAsync();
        Keep(broken);
        broken.Taken.SetException(new InvalidOperationException("The call is over."));
        Pass(10 * KeepAlives.LongestSilence);

        Assert.Empty(disposed.Heard);
        Assert.Single(broken.Heard);
        Assert.Empty(_said);
    }

    [Fact]
    public void IsKeepAlive_MessageWithAnything_IsNone()
    {
        Assert.True(new ServerFrame().IsKeepAlive());
        Assert.False(new ServerFrame { Paused = new Paused() }.IsKeepAlive());
        Assert.False(new ServerFrame { Head = new V1.RunHead() }.IsKeepAlive());

        // A frame from a later release, with unknown varint field 100.
        Assert.False(ServerFrame.Parser.ParseFrom([0xA0, 0x06, 1]).IsKeepAlive());
    }

    private KeptStream<Beat> Keep(Line line) => new(_keepAlives, line, _said.Add, CancellationToken.None);

    private void Pass(TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += Second)
        {
            _clock.Advance(Second);
        }
    }

    /// <summary>Records a stream as a proxy would see it.</summary>
    private sealed class Line(FakeTimeProvider clock) : IAsyncStreamWriter<Beat>
    {
        private DateTimeOffset _last = clock.GetUtcNow();
        private bool _writing;

        public List<Beat> Heard { get; } = [];

        public TimeSpan LongestSilence { get; private set; }

        /// <summary>Completes the writes; if null, they complete immediately.</summary>
        public TaskCompletionSource? Taken { get; init; }

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(Beat message) => WriteAsync(message, CancellationToken.None);

        public async Task WriteAsync(Beat message, CancellationToken cancellationToken)
        {
            Assert.False(_writing);
            _writing = true;
            Heard.Add(message);
            var now = clock.GetUtcNow();
            LongestSilence = now - _last > LongestSilence ? now - _last : LongestSilence;
            _last = now;
            await (Taken?.Task ?? Task.CompletedTask);
            _writing = false;
        }
    }
}
