using DemoFl.Diagnostics;

namespace DemoFl.Cli.Tests;

public sealed class PipeLinesTests
{
    [Fact]
    public async Task Of_PipeWithoutAsynchronousReads_GivesAllLinesAndBlocksNoThreadOfThePool()
    {
        using var pipe = new BlockingPipe(lines: 1000);

        var lines = await PipeLines.Of(pipe).ToListAsync();

        Assert.Equal(Enumerable.Range(1, 1000).Select(number => $"{number}"), lines);
        Assert.False(pipe.HasBlockedThePool);
    }

    /// <summary>As on Windows, the inherited asynchronous read runs the blocking one in the pool.</summary>
    private sealed class BlockingPipe(int lines) : TextReader
    {
        private int _read;

        public bool HasBlockedThePool { get; private set; }

        public override string? ReadLine()
        {
            HasBlockedThePool |= Thread.CurrentThread.IsThreadPoolThread;
            _read++;
            return _read <= lines ? $"{_read}" : null;
        }
    }
}
