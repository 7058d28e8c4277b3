namespace DemoFl.Learning;

/// <summary>
/// Work that takes seconds, arithmetic or a disk's, for one node or for all of a process together, on threads of its own: on the pool's few it would hold up every message of the
/// process, and a leader's beats first. Where the system knows priorities of threads (Linux does not), theirs is below normal.
/// </summary>
internal static class HeavyWork
{
    /// <summary>A pass over this many bytes takes about as long as handing it to another thread and back.</summary>
    internal const int LightBytes = 256 * 1024;

    private static readonly SemaphoreSlim Turns = new(Environment.ProcessorCount);

    /// <summary>
    /// Runs it when one of as many turns as the machine has processors is free. Turns of training are its trainer's, and not these: who sums does
    /// not wait for minutes until somebody has trained.
    /// </summary>
    public static async Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellation)
    {
        await Turns.WaitAsync(cancellation);
        try
        {
            return await OnThreadOfItsOwn(work);
        }
        finally
        {
            Turns.Release();
        }
    }

    /// <summary>Likewise without a result.</summary>
    public static Task RunAsync(Action work, CancellationToken cancellation) => RunAsync(() =>
    {
        work();
        return true;
    }, cancellation);

    /// <summary>Runs it at once, without a result.</summary>
    public static Task OnThreadOfItsOwn(Action work) => OnThreadOfItsOwn(() =>
    {
        work();
        return true;
    });

    /// <summary>Runs it at once; the caller has bounded how many there are.</summary>
    public static Task<T> OnThreadOfItsOwn<T>(Func<T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        WorkThread.Run(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (OperationCanceledException e)
            {
                done.SetCanceled(e.CancellationToken);
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        return done.Task;
    }

    /// <summary>Whether a pass over so many of a round's vectors is better done on the calling thread.</summary>
    internal static bool IsLight(Protocol.RoundOrder order, int vectors) =>
        (order.LongByteLength + ((long)order.LaneCount * sizeof(long))) * vectors <= LightBytes;

    /// <summary>Runs light work on the calling thread, which also gets its exceptions.</summary>
    internal static Task Inline(Action work)
    {
        work();
        return Task.CompletedTask;
    }

    /// <summary>Starts a pass over so many bytes, on another thread only if that pays.</summary>
    internal static Task<T> PassOver<T>(long bytes, Func<T> work) => bytes <= LightBytes ? Task.FromResult(work()) : OnThreadOfItsOwn(work);
}
