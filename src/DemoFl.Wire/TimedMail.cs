using System.Threading.Channels;

namespace DemoFl.Wire;

/// <summary>How a loop waits for its mail: until something else is due.</summary>
public static class TimedMail
{
    /// <summary>The next item; null when the wait is over first.</summary>
    /// <exception cref="ChannelClosedException">Nothing more comes.</exception>
    public static async ValueTask<T?> ReadAsync<T>(this ChannelReader<T> mail, TimeSpan wait, TimeProvider clock, CancellationToken cancellation)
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
            // Not by the channel's ReadAsync: in .NET 10 one that is cancelled just as it begins is still handed the next item, and drops it (dotnet/runtime, 132094).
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
