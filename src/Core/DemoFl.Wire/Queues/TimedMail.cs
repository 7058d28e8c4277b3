using System.Threading.Channels;

namespace DemoFl.Wire;

/// <summary>Channel reads with a timeout.</summary>
internal static class TimedMail
{
    /// <summary>The next item; null on timeout.</summary>
    /// <exception cref="ChannelClosedException">The channel is closed and drained.</exception>
    public static async ValueTask<T?> ReadAsync<T>(
        this ChannelReader<T> mail,
        TimeSpan wait,
        TimeProvider clock,
        CancellationToken cancellation
    )
        where T : class
    {
        if (wait <= TimeSpan.Zero)
        {
            return null;
        }

        using var timer = new CancellationTokenSource(wait + TimeSpan.FromMilliseconds(1), clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timer.Token);
        try
        {
            // Avoid ChannelReader.ReadAsync: in .NET 10, a read cancelled just as it starts still takes the next item and drops it
            // (dotnet/runtime, 132094).
            while (await mail.WaitToReadAsync(either.Token))
            {
                if (mail.TryRead(out var item))
                {
                    return item;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception reason) when (reason is not OperationCanceledException)
        {
            throw new ChannelClosedException(reason);
        }

        throw new ChannelClosedException();
    }
}
