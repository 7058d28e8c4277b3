using System.Collections.Concurrent;
using System.IO.Pipelines;
using DemoFl.Relay.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Hosting;

public sealed class UploadThrottleTests
{
    private static readonly TimeSpan Patience = Timeouts.Hang;

    private readonly BusyPool _pool = new();
    private readonly FakeTimeProvider _clock = new();
    private UploadThrottle _turns;

    public UploadThrottleTests() => _turns = new UploadThrottle(1, few: 0, _pool, _clock);

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task ReadAsync_FewUploads_NeedNoTurnsUnlessManyWereThereOfLate(int periodsSinceMany, bool isFree)
    {
        _turns = new UploadThrottle(1, few: 2, _pool, _clock);
        var first = await AfterAsync(UploadThrottle.TurnBytes);
        var second = await AfterAsync(UploadThrottle.TurnBytes);
        var third = await AfterAsync(UploadThrottle.TurnBytes);
        Assert.All([first, second, first, second, third], upload =>
            Assert.True(upload.PassAsync(UploadThrottle.TurnBytes).IsCompletedSuccessfully)
        );
        _clock.Advance(periodsSinceMany * UploadThrottle.Period);
        Assert.Equal(isFree, first.PassAsync(10).IsCompleted);
    }

    [Fact]
    public async Task ReadAsync_AnotherUploadHasTheTurn_WaitsUntilThePoolHasComeToItsEnd()
    {
        var first = await AfterAsync(UploadThrottle.TurnBytes);
        var second = await AfterAsync(UploadThrottle.TurnBytes);
        Assert.True(first.PassAsync(10).IsCompletedSuccessfully);
        var waiting = second.PassAsync(10);
        Assert.False(waiting.IsCompleted);
        _pool.Work();
        await waiting.WaitAsync(Patience);
    }

    [Fact]
    public async Task ReadAsync_ConnectionThatBringsLittle_WaitsForNoUpload()
    {
        var upload = await AfterAsync(UploadThrottle.TurnBytes);
        var beats = await AfterAsync(UploadThrottle.TurnBytes - 1);
        await upload.PassAsync(10);
        Assert.True(beats.PassAsync(10).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task ReadAsync_AfterItsTurn_ContinuesUntilItsQuotaIsRead()
    {
        var upload = await AfterAsync(UploadThrottle.TurnBytes);
        await upload.PassAsync(UploadThrottle.TurnBytes - 1);
        Assert.True(upload.PassAsync(1).IsCompletedSuccessfully);
        Assert.False(upload.PassAsync(1).IsCompleted);
    }

    [Fact]
    public async Task ReadAsync_PeerThatFallsSilentInItsTurn_HoldsNobodyUp()
    {
        var silent = await AfterAsync(UploadThrottle.TurnBytes);
        var other = await AfterAsync(UploadThrottle.TurnBytes);
        var never = silent.PassAsync(0);
        _pool.Work();
        Assert.True(other.PassAsync(10).IsCompletedSuccessfully);
        Assert.False(never.IsCompleted);
    }

    private async Task<Connection> AfterAsync(int bytes)
    {
        var connection = new Connection(_turns);
        await connection.PassAsync(bytes);
        return connection;
    }

    private sealed class Connection : IDuplexPipe
    {
        private readonly Pipe _pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        private readonly PipeReader _inTurns;

        public Connection(UploadThrottle turns) => _inTurns = turns.Over(this).Input;

        public PipeReader Input => _pipe.Reader;

        public PipeWriter Output => _pipe.Writer;

        /// <summary>Sends this many bytes and has the server consume them.</summary>
        public async Task PassAsync(int bytes)
        {
            await Output.WriteAsync(new byte[bytes]);
            var read = await _inTurns.ReadAsync();
            Assert.Equal(bytes, read.Buffer.Length);
            _inTurns.AdvanceTo(read.Buffer.End);
        }
    }

    /// <summary>A scheduler that runs queued work only on request.</summary>
    private sealed class BusyPool : PipeScheduler
    {
        private readonly ConcurrentQueue<Action> _queued = new();

        public override void Schedule(Action<object?> action, object? state) => _queued.Enqueue(() => action(state));

        public void Work()
        {
            while (_queued.TryDequeue(out var work))
            {
                work();
            }
        }
    }
}
