using System.Diagnostics.CodeAnalysis;
using DemoFl.Protocol;
using Google.Protobuf;

namespace DemoFl.Wire.Connections;

/// <summary>Caches a party list too long to push: one node fetches it for all that share its connections. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never created, so there is nothing to dispose.")]
internal sealed class FetchedParties
{
    private readonly SemaphoreSlim _turn = new(1);
    private (RunId Run, ulong Round, ByteString Ids)? _last;

    /// <summary>The round's party ids, concatenated.</summary>
    /// <param name="run">The run.</param>
    /// <param name="round">The round.</param>
    /// <param name="fetch">Fetches from the server on a cache miss. Exceptions are not cached: the next caller retries.</param>
    /// <param name="cancellation">Cancels the wait for another node's fetch.</param>
    public async Task<ByteString> OfAsync(RunId run, ulong round, Func<Task<ByteString>> fetch, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            if (_last is not { } last || (last.Run, last.Round) != (run, round))
            {
                last = (run, round, await fetch());
                _last = last;
            }

            return last.Ids;
        }
        finally
        {
            _turn.Release();
        }
    }
}
