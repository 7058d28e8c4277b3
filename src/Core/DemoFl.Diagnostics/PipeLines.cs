using System.Threading.Channels;

namespace DemoFl.Diagnostics;

/// <summary>
/// Reads a child's output on a thread of its own. Windows has no asynchronous reads of such a pipe, so each would block a thread of the
/// pool for as long as the child is silent, and a few children would hold up all heartbeats.
/// </summary>
internal static class PipeLines
{
    /// <summary>Beyond this, a child that writes faster than its lines are handled has to wait.</summary>
    private const int MaxQueued = 256;

    public static IAsyncEnumerable<string> Of(TextReader pipe)
    {
        var lines = Channel.CreateBounded<string>(MaxQueued);
        new Thread(() => Read(pipe, lines.Writer)) { IsBackground = true, Name = "child output" }.Start();
        return lines.Reader.ReadAllAsync();
    }

    /// <summary>Reads a pipe to its end, and keeps nothing.</summary>
    public static Task DiscardAsync(Stream pipe) =>
        Task.Factory.StartNew(
            () => pipe.CopyTo(Stream.Null),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

    private static void Read(TextReader pipe, ChannelWriter<string> lines)
    {
        try
        {
            while (pipe.ReadLine() is { } line)
            {
                lines.WriteAsync(line).AsTask().Wait();
            }

            lines.Complete();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            lines.Complete(e);
        }
    }
}
